using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Client.WorkQueues;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Node.Agent.Logging;
using NodeObject = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Agent.Membership;

/// <summary>On the control plane, does for workers what they may not do themselves: it decides on their signing requests, removes the Node
/// of one that leaves, and frees the name for one that joins again. All agents do this side by side, because each write can be repeated.
/// </summary>
internal sealed class MembershipController
{
    private readonly KubeClient _admin;
    private readonly InformerFactory _informers;
    private readonly ILogger _log;
    private readonly ILister<CertificateSigningRequest> _requests;
    private readonly ILister<NodeObject> _nodes;
    private readonly WorkQueue<(bool IsNode, string Name)> _queue;

    public MembershipController(KubeClient admin, InformerFactory informers, TimeProvider time, ILogger log)
    {
        (_admin, _informers, _log, _queue) = (admin, informers, log, new WorkQueue<(bool, string)>(time));
        var requests = informers.For<CertificateSigningRequest>(labelSelector: NodeCredentials.Label);
        var nodes = informers.For<NodeObject>();
        (_requests, _nodes) = (requests.Lister, nodes.Lister);
        requests.AddHandler(r => _queue.Add((false, r.Name)), (_, r) => _queue.Add((false, r.Name)));
        nodes.AddHandler(AddIfLeaving, (_, node) => AddIfLeaving(node));
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        await _informers.WaitForSyncAsync(cancellationToken);
        await ReconcileLoop.RunAsync(_queue, 1,
            (key, stop) => key.IsNode ? RemoveAsync(key.Name, stop) : HandleRequestAsync(key.Name, stop), _log, cancellationToken);
    }

    private static bool IsLeaving(NodeObject? node) => node?.Annotations.ContainsKey(Departures.Annotation) == true;

    private void AddIfLeaving(NodeObject node)
    {
        if (IsLeaving(node)) _queue.Add((true, node.Name));
    }

    /// <summary>Asks the API server, because the cache may not show that the machine has already joined again.</summary>
    private async Task RemoveAsync(string name, CancellationToken cancellationToken)
    {
        if (!IsLeaving(await _admin.Resource<NodeObject>().FindAsync(null, name, cancellationToken))) return;
        await Departures.RemoveAsync(_admin, name, cancellationToken);
        _log.NodeRemoved(name);
    }

    private async Task HandleRequestAsync(string name, CancellationToken cancellationToken)
    {
        if (_requests.Get(null, name) is not { Spec: { } spec, IsDenied: false } request) return;
        if (!request.IsApproved && SigningRules.AppliesTo(request))
            await DecideAsync(request, cancellationToken);
        else if (request.IsIssued && spec.SignerName == CertificateSigners.KubeletClient
            && spec.Username?.StartsWith("system:bootstrap:", StringComparison.Ordinal) == true)
            await Departures.ReadmitAsync(_admin, SigningRequest.Parse(spec.Request).CommonName[CertificateSigners.NodeUserPrefix.Length..],
                request.Metadata!.CreationTimestamp!.Value.Value, cancellationToken);
    }

    private async Task DecideAsync(CertificateSigningRequest request, CancellationToken cancellationToken)
    {
        var cluster = await ClusterRecord.FindAsync(_admin, cancellationToken)
            ?? throw new InvalidOperationException($"the ConfigMap {ClusterRecord.Name} is missing; `mk up` creates it");
        var refusal = new SigningRules(cluster, _nodes.List()).Refuse(request.Spec!);
        var decision = new CertificateSigningRequestCondition
        {
            Type = refusal is null ? SigningRequestState.Approved : SigningRequestState.Denied,
            Status = "True",
            Reason = "MachineAgent",
            Message = refusal ?? "The certificate belongs to the node that has asked for it.",
        };
        var status =
            (request.Status ?? new CertificateSigningRequestStatus()) with { Conditions = [.. request.Status?.Conditions ?? [], decision] };
        try
        {
            await _admin.Resource<CertificateSigningRequest>()
                .UpdateSubresourceAsync(request with { Status = status }, "approval", cancellationToken);
            _log.RequestDecided(request.Name, request.Spec!.Username!, decision.Type, decision.Message);
        }
        catch (StatusException e) when (e.IsConflict || e.IsNotFound)
        {
            // Another agent was faster. The watch reports what it has done.
        }
    }
}
