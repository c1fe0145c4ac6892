using System.Net;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>The listeners of one Gateway. A listener must also be distinct from those of older Gateways that have the same
/// addresses. Within a Gateway, none of the conflicting listeners is served.</summary>
internal sealed class GatewayListeners
{
    private const int MaxAddresses = 16; // of the definition's status.addresses
    private readonly ClusterState _state;
    private readonly GatewayExposure _exposure;
    private readonly Problem? _refusal;

    public GatewayListeners(GatewayObject gateway, GatewayExposure exposure, IReadOnlyList<GatewayListeners> older, ClusterState state)
    {
        (Gateway, _exposure, _state) = (gateway, exposure, state);
        _refusal = FindRefusal(gateway.Spec!, state.Demand.Classes.First(c => c.Name == gateway.Spec!.GatewayClassName));
        Listeners = [.. gateway.Spec!.Listeners.Select(l => new ListenerPlan(gateway, l, state))];
        foreach (var listener in Listeners.Where(l => l.Unsupported is null))
        {
            listener.Conflict = ConflictWith(listener, l => l.Unsupported is null) ?? older
                .Where(g => g._refusal is null && g._exposure.Service == exposure.Service)
                .Select(g => g.ConflictWith(listener, l => (l.Unsupported ?? l.Conflict) is null)).FirstOrDefault(c => c is not null);
        }
    }

    public GatewayObject Gateway { get; }

    public IReadOnlyList<ListenerPlan> Listeners { get; }

    public static Problem? ProblemOf(GatewayClass gatewayClass) => Problem.OfUnknown("InvalidParameters", gatewayClass.Spec);

    public void AddTo(Dictionary<int, PortRoutes> ports)
    {
        foreach (var listener in Listeners.Where(l => _refusal is null && l.Problem is null))
        {
            if (_exposure.TargetOf(listener.Listener.Port) is not { } target) continue;
            if (!ports.TryGetValue(target, out var port))
                ports[target] = port = new(listener.IsTls) { PublicPort = listener.Listener.Port };
            listener.Routes.SortDescending(route => route.Match.Precedence);
            port.Listeners.Add(listener.Hostname, listener.Routes);
            foreach (var certificate in listener.Certificates) port.Certificates.Add(listener.Hostname, certificate);
        }
    }

    /// <summary>Keeps broader listeners and Ingresses from getting the requests of listeners with unsupported TLS settings, which may ask
    /// for client certificates. Call it after all valid listeners have been added.</summary>
    public void AddRefusalsTo(Dictionary<int, PortRoutes> ports)
    {
        var isForAll = Gateway.Spec!.UnknownFields?.ContainsKey("tls") == true;
        foreach (var listener in Listeners.Where(l => l.IsTls && (isForAll || l.Listener.Tls?.UnknownFields is { Count: > 0 })))
        {
            if (_exposure.TargetOf(listener.Listener.Port) is { } target && ports.GetValueOrDefault(target) is { IsTls: true } port)
                port.Listeners.Add(listener.Hostname, listener.Routes.ConvertAll(route => Route.Forbidden(route.Match)));
        }
    }

    public GatewayStatus Status()
    {
        var invalid = Listeners.Where(l => l.Problem is not null).Select(l => $"listener {l.Listener.Name}: {l.Problem!.Message}").ToList();
        var problem = _refusal ?? (invalid.Count == 0 ? null : new Problem("ListenersNotValid", string.Join("; ", invalid)));
        var isAccepted = _refusal is null && Listeners.Any(l => (l.Unsupported ?? l.Conflict) is null);
        var isServed = _refusal is null && invalid.Count < Listeners.Count;
        var notProgrammed = isServed ? WhyUnreachable() : new Problem("Invalid", problem?.Message ?? "there are no listeners");
        return (Gateway.Status ?? new()) with
        {
            Addresses = [.. _exposure.Addresses.Take(isAccepted ? MaxAddresses : 0)
                .Select(a => new GatewayAddress { Type = IPAddress.TryParse(a, out _) ? "IPAddress" : "Hostname", Value = a })],
            Conditions = new ConditionList(Gateway, Gateway.Status?.Conditions, _state.Now)
                .Add("Accepted", isAccepted, problem ?? new Problem("Accepted", "")).Unless("Programmed", notProgrammed).ToList(),
            Listeners = [.. Listeners.Select(l => l.Status(_refusal))],
        };
    }

    private static Problem? FindRefusal(GatewaySpec spec, GatewayClass gatewayClass)
    {
        if (ProblemOf(gatewayClass) is { } ofClass)
            return ofClass with { Message = $"GatewayClass {gatewayClass.Name}: {ofClass.Message}" };
        if (spec.Addresses?.Any(a => a.Type is not (null or "IPAddress") || !string.IsNullOrEmpty(a.Value)) == true)
            return new("UnsupportedAddress", "unsupported field: addresses; a Gateway cannot choose its address");
        return Problem.OfUnknown(spec.UnknownFields?.ContainsKey("infrastructure") == true ? "InvalidParameters" : "Invalid", spec);
    }

    private Problem? WhyUnreachable()
    {
        var service = $"Service {GatewayDemand.AddonNamespace}/{_exposure.Service}";
        if (_exposure.Addresses.Count == 0) return _exposure.Conflict ?? new("AddressNotAssigned", $"{service} has no address yet");
        return Listeners.FirstOrDefault(l => l.Problem is null && _exposure.TargetOf(l.Listener.Port) is null) is { } waiting
            ? new("Pending", $"{service} does not have port {waiting.Listener.Port} yet")
            : null;
    }

    private Problem? ConflictWith(ListenerPlan listener, Func<ListenerPlan, bool> counts) => Listeners.Where(counts)
        .Select(other => listener.ConflictReason(other) is { } reason
            ? new Problem(reason, $"it conflicts with listener {other.Listener.Name} of Gateway {Gateway.Key}")
            : null)
        .FirstOrDefault(conflict => conflict is not null);
}
