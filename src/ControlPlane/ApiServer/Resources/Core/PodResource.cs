using MiniKube.ControlPlane.ApiServer.Backends;
using MiniKube.ControlPlane.ApiServer.Backends.Kubelets;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class PodResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<Pod>(),
        Strategy = new PodStrategy(),
        Printer = new PodTable(),
        Projections = [PodNetworkProjection.Projection],
        Handlers = new Dictionary<string, ISubresourceHandler>
        {
            ["attach"] = PodSessionHandler.Attach,
            ["binding"] = new PodBinding(),
            ["eviction"] = new PodEviction(),
            ["exec"] = PodSessionHandler.Exec,
            ["log"] = new PodLogHandler(),
            ["portforward"] = new PodPortForwardHandler(),
            ["proxy"] = new PodProxyHandler(),
        },
    };
}
