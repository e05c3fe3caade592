FROM node:26
RUN apt-get update && apt-get install --yes tini
WORKDIR /app
COPY . .
ENV PORT=8080
ENTRYPOINT ["tini", "--"]
CMD node migrate.mjs && node server.mjs
