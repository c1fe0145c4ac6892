using System.Net.Security;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>Applies BackendTLSPolicies to backends, and remembers which Gateways each policy affects.</summary>
internal sealed class TlsPolicies(ClusterState state)
{
    private const int MaxAncestors = 16; // of the definition's status.ancestors

    /// <summary>The oldest policy comes first.</summary>
    private readonly ILookup<string, (BackendTlsPolicy Policy, string Port)> _byService = (
        from policy in state.Demand.TlsPolicies
        from target in policy.Spec?.TargetRefs ?? []
        where target is { Group: "", Kind: "Service" }
        select (Service: $"{policy.Namespace}/{target.Name}", Entry: (policy, target.SectionName ?? "")))
        .ToLookup(target => target.Service, target => target.Entry);

    /// <summary>By the uid of a policy and the key of a Gateway: whether the policy is in effect for any of its backends.</summary>
    private readonly Dictionary<string, Dictionary<string, bool>> _uses = [];

    /// <returns>Null if the backend's policy is invalid. The backend must get no requests then.</returns>
    public Backend? Apply(Backend backend, SslStreamCertificateContext? clientCertificate)
    {
        var policy = Candidates(backend).OrderByDescending(target => target.Port.Length).FirstOrDefault().Policy;
        if (policy is null) return backend;

        var (authorities, refusal, _) = Check(policy);
        if (refusal is not null) return null;

        var validation = policy.Spec!.Validation!;
        var names = string.Join(' ', validation.SubjectAltNames.Select(name => name.Hostname ?? name.Uri));
        return backend with { IsTls = true, Verification = new BackendTls(validation.Hostname, authorities, names, clientCertificate) };
    }

    /// <summary>Notes that a route of the Gateway leads to the backend.</summary>
    public void Use(Backend backend, GatewayObject gateway)
    {
        foreach (var ofPort in Candidates(backend).GroupBy(target => target.Port, target => target.Policy))
        {
            foreach (var policy in ofPort)
            {
                if (!_uses.TryGetValue(policy.Uid, out var gateways)) _uses[policy.Uid] = gateways = [];
                gateways[gateway.Key] = gateways.GetValueOrDefault(gateway.Key) || policy.Uid == ofPort.First().Uid;
            }
        }
    }

    /// <summary>The entries of other controllers stay as they are.</summary>
    public PolicyStatus StatusOf(BackendTlsPolicy policy)
    {
        var before = policy.Status?.Ancestors ?? [];
        var ancestors = before.Where(ancestor => ancestor.ControllerName != GatewayDemand.ControllerName).ToList();
        foreach (var (key, isInEffect) in (_uses.GetValueOrDefault(policy.Uid) ?? []).OrderBy(use => use.Key, StringComparer.Ordinal))
        {
            var (_, refusal, unresolved) = Check(policy);
            var name = key.Split('/');
            var gateway = new ParentRef { Group = GatewayApi.Group, Kind = "Gateway", Namespace = name[0], Name = name[1] };
            var known = before.FirstOrDefault(a => a.ControllerName == GatewayDemand.ControllerName && a.AncestorRef == gateway);
            var conditions = new ConditionList(policy, known?.Conditions, state.Now)
                .Unless("Accepted", isInEffect ? refusal : new Problem("Conflicted", "an older policy has the same target"))
                .Unless("ResolvedRefs", unresolved);
            ancestors.Add(new() { AncestorRef = gateway, ControllerName = GatewayDemand.ControllerName, Conditions = conditions.ToList() });
        }

        // Another controller may put its entries last, and the two would then reorder them without end.
        var ordered = ancestors.Take(MaxAncestors).OrderBy(entry => PositionOf(entry, before));
        return new PolicyStatus { Ancestors = [.. ordered] };
    }

    private static int PositionOf(AncestorStatus entry, IReadOnlyList<AncestorStatus> list) =>
        list.TakeWhile(other => (other.ControllerName, other.AncestorRef) != (entry.ControllerName, entry.AncestorRef)).Count();

    private IEnumerable<(BackendTlsPolicy Policy, string Port)> Candidates(Backend backend) =>
        _byService[backend.Service].Where(target => !backend.IsUdp && (target.Port.Length == 0 || target.Port == backend.PortName));

    private (Authorities? Authorities, Problem? Refusal, Problem? Unresolved) Check(BackendTlsPolicy policy)
    {
        var validation = policy.Spec!.Validation ?? new();
        var (authorities, unresolved) = state.FindAuthorities(policy, validation.CaCertificateRefs, "InvalidKind");
        var refusal = Problem.OfUnknown("Invalid", policy.Spec, validation) ?? validation.WellKnownCACertificates switch
        {
            null or "" when authorities is null => new("NoValidCACertificate", unresolved?.Message ?? "caCertificateRefs is empty"),
            null or "" or "System" => null,
            var other => new Problem("Invalid", $"unsupported wellKnownCACertificates: {other}"),
        };
        return (authorities, refusal, unresolved);
    }
}
