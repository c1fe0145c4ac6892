global using MiniKube.Machinery.Api.Meta;
global using MiniKube.Machinery.Api.Quantities;
global using MiniKube.Machinery.Api.Rules;
global using MiniKube.Machinery.Api.Types.Core;
global using KubeNode = MiniKube.Machinery.Api.Types.Core.Node;
