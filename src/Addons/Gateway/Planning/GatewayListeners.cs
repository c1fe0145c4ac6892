using System.Net;
using System.Net.Security;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>The listeners of one Gateway and of its ListenerSets. Of two listeners that conflict, that of the Gateway or of the older
/// set is served, and that of the older Gateway if two share their addresses. Within one object, neither is served.</summary>
internal sealed class GatewayListeners
{
    private const int MaxAddresses = 16; // of the definition's status.addresses
    private readonly ClusterState _state;
    private readonly GatewayExposure _exposure;
    private readonly Problem? _refusal;
    private readonly Problem? _clientCertificateProblem;

    public GatewayListeners(GatewayObject gateway, GatewayExposure exposure, IReadOnlyList<GatewayListeners> older, ClusterState state)
    {
        (Gateway, _exposure, _state) = (gateway, exposure, state);
        _refusal = FindRefusal(gateway.Spec!, state.Demand.Classes.First(c => c.Name == gateway.Spec!.GatewayClassName));
        Listeners = [.. gateway.Spec!.Listeners.Select(l => new ListenerPlan(gateway, gateway, l, exposure.IsShared, state))];
        Sets = [.. state.Demand.SetsOf(gateway).Select(set => ListenerSetPlan.For(set, gateway, _refusal, exposure.IsShared, state))];
        FindConflicts(older.Where(g => g._refusal is null && g._exposure.Service == exposure.Service).SelectMany(g => g.AllListeners));
        if (gateway.Spec.Tls?.Backend?.ClientCertificateRef is { } reference)
            (ClientCertificate, _clientCertificateProblem) = state.FindCertificate(gateway, reference, "InvalidClientCertificateRef");
    }

    public GatewayObject Gateway { get; }

    /// <summary>The Gateway's own.</summary>
    public IReadOnlyList<ListenerPlan> Listeners { get; }

    public IReadOnlyList<ListenerSetPlan> Sets { get; }

    /// <summary>What it shows to backends that have a BackendTLSPolicy; null if it has none.</summary>
    public SslStreamCertificateContext? ClientCertificate { get; }

    private IEnumerable<ListenerPlan> AllListeners => Listeners.Concat(Sets.SelectMany(set => set.Listeners));

    /// <summary>An address that the Gateway asks for, and does not have for itself. It is then served on no other address either.
    /// </summary>
    private string? UnusableAddress =>
        GatewayServices.RequestedAddressesOf(Gateway).Except(_exposure.IsShared ? [] : _exposure.Addresses).FirstOrDefault();

    public static Problem? ProblemOf(GatewayClass gatewayClass) => Problem.OfUnknown("InvalidParameters", gatewayClass.Spec);

    /// <summary>Names the invalid listeners; null if there are none.</summary>
    public static Problem? ProblemOf(IEnumerable<ListenerPlan> listeners)
    {
        var invalid = listeners.Where(l => l.Problem is not null).Select(l => $"listener {l.Listener.Name}: {l.Problem!.Message}").ToList();
        return invalid.Count == 0 ? null : new Problem("ListenersNotValid", string.Join("; ", invalid));
    }

    public void AddTo(GatewayPlan plan)
    {
        foreach (var listener in AllListeners.Where(l => _refusal is null && UnusableAddress is null && l.Problem is null))
        {
            if (_exposure.TargetOf(listener.Listener.Port) is not { } target) continue;

            listener.Routes.SortDescending(route => route.Match.Precedence);
            var routes = new ListenerRoutes(listener.Routes, listener.Mode) { Clients = listener.Clients };
            if (listener.Listener.Protocol == "UDP")
            {
                plan.UdpPorts[target] = routes;
                continue;
            }

            if (!plan.Ports.TryGetValue(target, out var port))
                plan.Ports[target] = port = new(listener.IsTls) { PublicPort = listener.Listener.Port };
            port.Listeners.Add(listener.Hostname, routes);
            foreach (var certificate in listener.Certificates) port.Certificates.Add(listener.Hostname, certificate);
        }
    }

    /// <summary>Keeps broader listeners and Ingresses from getting the requests of listeners that are not served, and that may ask for
    /// client certificates. Call it after all valid listeners have been added.</summary>
    public void AddRefusalsTo(Dictionary<int, PortRoutes> ports)
    {
        foreach (var listener in AllListeners.Where(l => l.Listener.Protocol == "HTTPS" && (_refusal ?? l.Problem) is not null))
        {
            var validates = ListenerPlan.ValidationOf(Gateway, listener.Listener.Port) is not null;
            if (!validates && listener.Listener.Tls?.UnknownFields is not { Count: > 0 }) continue;

            if (_exposure.TargetOf(listener.Listener.Port) is { } target && ports.GetValueOrDefault(target) is { IsTls: true } port)
                port.Listeners.Add(listener.Hostname, new(listener.Routes.ConvertAll(route => Route.Forbidden(route.Match))));
        }
    }

    public GatewayStatus Status()
    {
        var problem = _refusal ?? ProblemOf(Listeners);
        var isAccepted = _refusal is null && Listeners.Any(l => (l.Unsupported ?? l.Conflict) is null);
        var isServed = _refusal is null && AllListeners.Any(l => l.Problem is null);
        var notProgrammed = isServed ? WhyUnreachable(Listeners) : new Problem("Invalid", problem?.Message ?? "there are no listeners");
        var conditions = new ConditionList(Gateway, Gateway.Status?.Conditions, _state.Now)
            .Add("Accepted", isAccepted, problem ?? new Problem("Accepted", "")).Unless("Programmed", notProgrammed);
        if (Gateway.Spec!.Tls?.Backend is not null) conditions.Unless("ResolvedRefs", _clientCertificateProblem);
        if (AllListeners.Any(l => l.Clients?.IsOptional == true))
            conditions.Add("InsecureFrontendValidationMode", true, new("ConfigurationChanged", "clients need no valid certificate"));
        return (Gateway.Status ?? new()) with
        {
            Addresses = [.. _exposure.Addresses.Take(isAccepted && UnusableAddress is null ? MaxAddresses : 0)
                .Select(a => new GatewayAddress { Type = IPAddress.TryParse(a, out _) ? "IPAddress" : "Hostname", Value = a })],
            Conditions = conditions.ToList(),
            Listeners = [.. Listeners.Select(l => l.Status(_refusal, Gateway.Status?.Listeners))],

            // Older definitions drop the field, and the status would be written again and again.
            AttachedListenerSets = Gateway.Spec.AllowedListeners is null && Sets.Count == 0 ? null : Sets.Count(set => set.IsAccepted),
        };
    }

    /// <summary>Null if clients can reach the valid ones of these listeners.</summary>
    public Problem? WhyUnreachable(IEnumerable<ListenerPlan> listeners)
    {
        var service = $"Service {GatewayDemand.AddonNamespace}/{_exposure.Service}";
        if (UnusableAddress is { } missing)
            return new("AddressNotUsable", $"the Gateway has not got the address {missing}. It can choose one free address of the pool");
        if (_exposure.Addresses.Count == 0) return _exposure.Conflict ?? new("AddressNotAssigned", $"{service} has no address yet");
        return listeners.FirstOrDefault(l => l.Problem is null && _exposure.TargetOf(l.Listener.Port) is null) is { } waiting
            ? new("Pending", $"{service} does not have port {waiting.Listener.Port} yet")
            : null;
    }

    private static Problem? FindRefusal(GatewaySpec spec, GatewayClass gatewayClass)
    {
        if (ProblemOf(gatewayClass) is { } ofClass)
            return ofClass with { Message = $"GatewayClass {gatewayClass.Name}: {ofClass.Message}" };
        if (spec.Addresses?.FirstOrDefault(a => a.Type is not (null or "IPAddress")) is { } address)
            return new("UnsupportedAddress", $"unsupported type of address: {address.Type}");
        var reason = spec.UnknownFields?.ContainsKey("infrastructure") == true ? "InvalidParameters" : "Invalid";
        return Problem.OfUnknown(reason, spec, spec.Tls, spec.Tls?.Frontend, spec.Tls?.Backend);
    }

    /// <param name="ofOthers">The listeners of the older Gateways that have the same addresses.</param>
    private void FindConflicts(IEnumerable<ListenerPlan> ofOthers)
    {
        var earlier = ofOthers.Where(IsAccepted).ToList();
        foreach (var ofOwner in AllListeners.Where(l => l.Unsupported is null).GroupBy(l => l.Owner.Uid))
        {
            // A listener that has lost to an earlier one takes no other one with it.
            foreach (var listener in ofOwner) listener.Conflict = ConflictWith(listener, earlier);
            var remaining = ofOwner.Where(IsAccepted).ToList();
            foreach (var listener in remaining) listener.Conflict = ConflictWith(listener, remaining);
            earlier.AddRange(remaining.Where(IsAccepted));
        }

        static bool IsAccepted(ListenerPlan listener) => (listener.Unsupported ?? listener.Conflict) is null;

        static Problem? ConflictWith(ListenerPlan listener, IEnumerable<ListenerPlan> others) => (
            from other in others
            let reason = listener.ConflictReason(other)
            where reason is not null
            select new Problem(reason, $"it conflicts with listener {other.Listener.Name} of {other.Owner.Kind} {other.Owner.Key}"))
            .FirstOrDefault();
    }
}
