import io.fabric8.kubernetes.api.model.*;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.*;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.concurrent.*;

/** Uses the cluster of KUBECONFIG, and prints one line for each step. */
public class Client {
  public static void main(String[] args) throws Exception {
    try (KubernetesClient client = new KubernetesClientBuilder().build()) {
      watch(client);
      inform(client);
      exec(client);
    }
  }

  static void watch(KubernetesClient client) throws Exception {
    var seen = new LinkedBlockingQueue<String>();
    var settings = client.configMaps().inNamespace("default").withName("settings");
    try (var watch = settings.watch(new Watcher<ConfigMap>() {
      public void eventReceived(Action action, ConfigMap object) { seen.add(action.name()); }
      public void onClose(WatcherException error) { seen.add(error.toString()); }
    })) {
      client.resource(new ConfigMapBuilder().withNewMetadata().withName("settings").endMetadata().build())
          .inNamespace("default").create();
      settings.edit(object -> object.edit().addToData("color", "red").build());
      settings.delete();
      System.out.println("watched: " + String.join(" ", next(seen), next(seen), next(seen)));
    }
  }

  /** An operator has an informer for a custom kind. */
  static void inform(KubernetesClient client) throws Exception {
    var definition = client.getKubernetesSerialization().unmarshal("""
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: {name: lamps.example.com}
        spec:
          group: example.com
          scope: Cluster
          names: {kind: Lamp, plural: lamps}
          versions:
            - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}
        """, CustomResourceDefinition.class);
    client.resource(definition).create();
    client.resource(definition).waitUntilCondition(
        found -> found.getStatus().getConditions().stream().anyMatch(each -> each.getType().equals("Established")),
        60, TimeUnit.SECONDS);
    var seen = new LinkedBlockingQueue<String>();
    var lamps = client.genericKubernetesResources("example.com/v1", "Lamp");
    try (var informer = lamps.inform(new ResourceEventHandler<GenericKubernetesResource>() {
      public void onAdd(GenericKubernetesResource lamp) { seen.add("added " + color(lamp)); }
      public void onUpdate(GenericKubernetesResource old, GenericKubernetesResource lamp) { seen.add("changed " + color(lamp)); }
      public void onDelete(GenericKubernetesResource lamp, boolean isUnknown) { seen.add("deleted"); }
    })) {
      for (var color : new String[] {"red", "blue"}) {
        lamps.resource(new GenericKubernetesResourceBuilder().withApiVersion("example.com/v1").withKind("Lamp")
            .withNewMetadata().withName("desk").withLabels(Map.of("color", color)).endMetadata().build()).serverSideApply();
      }
      lamps.withName("desk").delete();
      System.out.println("informed: " + String.join(", ", next(seen), next(seen), next(seen)));
    }
  }

  static void exec(KubernetesClient client) throws Exception {
    client.run().inNamespace("default").withName("web").withImage("busybox").done();
    var pod = client.pods().inNamespace("default").withName("web");
    pod.waitUntilReady(60, TimeUnit.SECONDS);
    var output = new ByteArrayOutputStream();
    try (var session = pod.writingOutput(output).exec("sh", "-c", "echo hello; exit 3")) {
      var code = session.exitCode().get(60, TimeUnit.SECONDS);
      System.out.println("exec: " + output.toString().trim() + " " + code);
    }
  }

  static String color(HasMetadata object) {
    return object.getMetadata().getLabels().get("color");
  }

  static String next(BlockingQueue<String> seen) throws InterruptedException {
    return seen.poll(30, TimeUnit.SECONDS);
  }
}
