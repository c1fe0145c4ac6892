using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Machinery.Cluster.Joining;

/// <summary>The membership that <c>mk init</c> or <c>mk join</c> has recorded in a state folder.</summary>
internal sealed class JoinedMachine(ClusterSpec spec, ClusterPaths paths, TimeProvider time) : IMembership
{
    public string SharedSettings => ClusterSettings.Of(spec, paths).ToJson();

    public IEnumerable<string> ReadControlPlaneAddresses() => ControlPlaneList.Load(paths).Machines.Select(m => m.Address);

    public Task RenewAsync(KubeClient node, CancellationToken cancellationToken) =>
        new NodeCredentials(spec.RequireMachine(), paths, time).RenewAsync(node, cancellationToken);
}
