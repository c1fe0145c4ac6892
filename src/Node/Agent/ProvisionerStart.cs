using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Cluster.Addons;
using ApiNode = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Agent;

/// <summary>Gives the Nodes of the control plane the label of <see cref="StorageDemand"/> once a claim or a volume names the local
/// provisioner. The label stays, because a provisioner may still be deleting a folder when the last volume is gone.</summary>
internal sealed class ProvisionerStart
{
    private readonly KubeClient _client;
    private readonly ILogger _log;
    private readonly WorkQueue<string> _queue;
    private readonly ILister<ApiNode> _waiting;
    private volatile bool _isNeeded;

    public ProvisionerStart(KubeClient client, InformerFactory informers, TimeProvider time, ILogger log)
    {
        (_client, _log, _queue) = (client, log, new WorkQueue<string>(time));
        var nodes = informers.For<ApiNode>(labelSelector: StorageDemand.WaitingNodes);
        _waiting = nodes.Lister;
        nodes.AddHandler(node => _queue.Add(node.Name));
        informers.For<PersistentVolumeClaim, Claim>(claim => new(claim.Identity, IsLocal(claim, VolumeAnnotations.StorageProvisioner)))
            .AddHandler(claim => Note(claim.IsLocal), (_, claim) => Note(claim.IsLocal));
        informers.For<PersistentVolume, Volume>(volume => new(volume.Identity, IsLocal(volume, VolumeAnnotations.ProvisionedBy)))
            .AddHandler(volume => Note(volume.IsLocal), (_, volume) => Note(volume.IsLocal));
    }

    public Task RunAsync(CancellationToken cancellationToken) => ReconcileLoop.RunAsync(_queue, 1, LabelAsync, _log, cancellationToken);

    private static bool IsLocal(IKubeObject item, string annotation) =>
        item.Annotations.GetValueOrDefault(annotation) == VolumeAnnotations.LocalProvisioner;

    private void Note(bool isLocal)
    {
        if (!isLocal) return;
        _isNeeded = true;
        foreach (var node in _waiting.List()) _queue.Add(node.Name);
    }

    private async Task LabelAsync(string name, CancellationToken cancellationToken)
    {
        if (!_isNeeded || _waiting.Get(name) is null) return;
        var patch = new JsonObject { ["metadata"] = new JsonObject { ["labels"] = new JsonObject { [StorageDemand.Label] = "true" } } };
        await _client.Resource<ApiNode>().PatchAsync(null, name, PatchKind.Merge, patch, null, cancellationToken);
    }

    private sealed record Claim(ObjectMeta? Metadata, bool IsLocal) : IKubeObject
    {
        public string? ApiVersion => "v1";

        public string? Kind => nameof(PersistentVolumeClaim);
    }

    private sealed record Volume(ObjectMeta? Metadata, bool IsLocal) : IKubeObject
    {
        public string? ApiVersion => "v1";

        public string? Kind => nameof(PersistentVolume);
    }
}
