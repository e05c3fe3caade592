FROM node:24
WORKDIR /app
COPY . .
ENV PORT=8080
ENTRYPOINT ["tini", "--"]
CMD node migrate.mjs && node server.mjs
