// What the services on Express have in common.
import { createRequire } from 'node:module';

export const published = createRequire(`${process.env.PUBLISHED}/`);
export const express = published('express');
export const hasBug = process.env.BUG === 'true';
export const log = (error) => console.error(error.message);

export const serve = (app) =>
  app.use((error, _request, response, _next) => response.status(503).send(error.message)).listen(80);
