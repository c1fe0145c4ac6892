using System.Text.Json.Nodes;
using MiniKube.Addons.Gateway.Routing;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Controllers.Gateways;

namespace MiniKube.Addons.Gateway.Planning;

/// <summary>What to serve and what to report, computed from the objects of the cluster.</summary>
internal sealed class GatewayPlan
{
    private GatewayPlan(IngressRoutes ingresses)
    {
        var https = new PortRoutes(isTls: true, ingresses);
        Ports = new()
        {
            [GatewayDemand.HttpPort] = new PortRoutes(isTls: false, ingresses) { HttpsPort = https },
            [GatewayDemand.HttpsPort] = https,
        };
    }

    /// <summary>By the TCP port on which the pod listens.</summary>
    public Dictionary<int, PortRoutes> Ports { get; }

    /// <summary>Likewise.</summary>
    public Dictionary<int, ListenerRoutes> UdpPorts { get; } = [];

    /// <summary>The objects whose status has to be written, with their new status, by uid.</summary>
    public Dictionary<string, IKubeObject> Updates { get; } = new(StringComparer.Ordinal);

    /// <summary>The problems that are reported as events.</summary>
    public List<(IKubeObject About, Problem Problem)> Warnings { get; } = [];

    public static GatewayPlan For(ClusterState state)
    {
        var ingresses = new IngressRoutes();
        var plan = new GatewayPlan(ingresses);

        // 1. Decide which listeners are valid. Older Gateways get their ports and host names first.
        List<GatewayListeners> gateways = [];
        var sharedBy = GatewayServices.SharedBy(state.Services.Get(GatewayDemand.AddonNamespace, GatewayDemand.AddonName));
        var services = new GatewayServices(state.Demand, state.Services, sharedBy);
        foreach (var gateway in state.Demand.Gateways)
            gateways.Add(new GatewayListeners(gateway, GatewayExposure.Of(gateway, services, state), gateways, state));

        // 2. Attach the routes to them.
        var policies = new TlsPolicies(state);
        foreach (var route in GatewayDemand.ByPrecedence(state.Routes))
        {
            var status = RouteAttachment.Attach(route, gateways, policies, state);
            plan.Update(route with { Status = status }, route.Status ?? new(), status);
            plan.Warn(route, status.Parents.Where(p => p.ControllerName == GatewayDemand.ControllerName).SelectMany(p => p.Conditions));
        }

        // 3. Open the ports, and report on the Gateways, which count their routes.
        foreach (var gateway in gateways)
        {
            gateway.AddTo(plan);
            var status = gateway.Status();
            plan.Update(gateway.Gateway with { Status = status }, gateway.Gateway.Status ?? new(), status);
            plan.Warn(gateway.Gateway, status.Conditions);
            foreach (var set in gateway.Sets) plan.ReportOn(set.Set, set.Status(gateway.WhyUnreachable(set.Listeners), state.Now));
        }

        foreach (var gateway in gateways) gateway.AddRefusalsTo(plan.Ports);
        foreach (var policy in state.Demand.TlsPolicies) plan.ReportOn(policy, policies.StatusOf(policy));
        foreach (var gatewayClass in state.Demand.Classes) plan.ReportOn(gatewayClass, state.Now);

        // 4. Ingresses share the ports 80 and 443 with the listeners of the shared Service.
        var shared = GatewayExposure.Shared(GatewayPort.OfIngresses, state);
        if (shared.Conflict is { } conflict) plan.Warnings.AddRange(state.Demand.Ingresses.Select(i => ((IKubeObject)i, conflict)));
        new IngressPlanner(state with { Addresses = shared.Addresses }, plan, ingresses).AddAll();
        return plan;
    }

    /// <summary>Notes the object for writing, unless its status is unchanged.</summary>
    public void Update<TStatus>(IKubeObject updated, TStatus before, TStatus after)
        where TStatus : ApiRecord
    {
        if (!JsonNode.DeepEquals(ApiJson.ToDocument(before), ApiJson.ToDocument(after))) Updates[updated.Uid] = updated;
    }

    /// <summary>Repeats the conditions that say why the object, or a part of it, is not served.</summary>
    private void Warn(IKubeObject about, IEnumerable<Condition> conditions)
    {
        var problems = conditions.Where(c => c.Type is "Accepted" or "ResolvedRefs" or "PartiallyInvalid" && c.Reason != c.Type);
        Warnings.AddRange(problems.Select(c => (about, new Problem(c.Reason, c.Message))));
    }

    private void ReportOn(ListenerSet set, ListenerSetStatus status)
    {
        Update(set with { Status = status }, set.Status ?? new(), status);
        Warn(set, status.Conditions);
    }

    private void ReportOn(BackendTlsPolicy policy, PolicyStatus status)
    {
        Update(policy with { Status = status }, policy.Status ?? new(), status);
        Warn(policy, status.Ancestors.Where(a => a.ControllerName == GatewayDemand.ControllerName).SelectMany(a => a.Conditions));
    }

    private void ReportOn(GatewayClass gatewayClass, DateTimeOffset now)
    {
        var conditions = new ConditionList(gatewayClass, gatewayClass.Status?.Conditions, now)
            .Unless("Accepted", GatewayListeners.ProblemOf(gatewayClass)).ToList();
        var status = (gatewayClass.Status ?? new()) with { Conditions = conditions, SupportedFeatures = SupportedFeatures.All };
        Update(gatewayClass with { Status = status }, gatewayClass.Status ?? new(), status);
    }
}
