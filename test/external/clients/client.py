"""Uses the cluster of KUBECONFIG, and prints one line for each step."""

import ssl

from kubernetes import client, config, dynamic, stream, watch

print("strict:", bool(ssl.create_default_context().verify_flags & ssl.VERIFY_X509_STRICT))
config.load_kube_config()
core = client.CoreV1Api()

container = {"name": "main", "image": "busybox", "command": ["sh", "-c", "echo started; sleep infinity"]}
core.create_namespaced_pod("default", {"metadata": {"name": "web"}, "spec": {"containers": [container]}})
for event in watch.Watch().stream(core.list_namespaced_pod, "default", timeout_seconds=60):
    if event["object"].status.phase == "Running":
        print("watched: Running")
        break

print("log:", core.read_namespaced_pod_log("web", "default", _preload_content=False).data.decode().strip())

command = ["sh", "-c", "echo hello; exit 3"]
session = stream.stream(
    client.CoreV1Api().connect_get_namespaced_pod_exec,
    "web",
    "default",
    command=command,
    stdout=True,
    _preload_content=False,
)
session.run_forever(timeout=60)
print("exec:", session.read_stdout().strip(), session.returncode)

# Ansible uses the dynamic client.
config_maps = dynamic.DynamicClient(client.ApiClient()).resources.get(api_version="v1", kind="ConfigMap")
body = {"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "settings"}, "data": {"color": "red"}}
applied = config_maps.server_side_apply(body=body, namespace="default", field_manager="python")
print("applied:", applied.data.color, "by", applied.metadata.managedFields[0].manager)

try:
    core.read_namespaced_pod("absent", "default")
except client.ApiException as error:
    print("refused:", error.status)
