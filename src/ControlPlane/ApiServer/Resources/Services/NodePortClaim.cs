using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Api.Types.Networking;

namespace MiniKube.ControlPlane.ApiServer.Resources.Services;

/// <summary>A node port in use, named by its number. Stored like any resource, but not served to clients.</summary>
public static class NodePortClaim
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = new ResourceType
        {
            Group = "internal.minikube",
            Version = "v1",
            Kind = "NodePortClaim",
            Plural = "nodeportclaims",
            Namespaced = false,
            Schema = SchemaRegistry.For<IPAddress>(),
            Verbs = [],
        },
        StoragePrefix = "ranges/servicenodeports",
    };
}
