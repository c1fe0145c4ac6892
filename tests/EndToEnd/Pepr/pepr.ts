// @ts-nocheck
import { PeprModule } from "pepr";
import { HelloPepr } from "./node_modules/pepr/src/templates/capabilities/hello-pepr";
import cfg from "./package.json";

new PeprModule(cfg, [HelloPepr]);
