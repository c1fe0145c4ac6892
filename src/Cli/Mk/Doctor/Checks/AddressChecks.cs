using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Cluster.Observation.Trials;

namespace MiniKube.Cli.Mk.Doctor.Checks;

/// <summary>Whether clients outside the cluster get in where they are told to.</summary>
internal static class AddressChecks
{
    public static IEnumerable<Finding> AddressesAnswer(Facts facts) =>
        from address in PublishedAddresses.Of(facts)
        let failures = ResultsOf(address, facts).Where(r => r.HasFailed && !IsKeptOut(r, address, facts.Objects!)).ToList()
        where failures.Count > 0 && !(address.Service is { } service && facts.Api?.LacksPods(service, facts.Now) == true)
        select Explain(address, failures, facts);

    /// <summary>A Service that only pods can reach may be scaled to zero on purpose, together with its clients.</summary>
    public static IEnumerable<Finding> PublishedServicesHavePods(Facts facts) =>
        from service in facts.Api!.Services
        where service.Spec?.Type is "NodePort" or "LoadBalancer" && !PublishedAddresses.IsOfIdleGateway(service, facts.Api)
        where facts.Api.LacksPods(service, facts.Now)
        let selector = Selector.From(new LabelSelector { MatchLabels = service.Spec!.Selector })
        let idle = facts.Api.Deployments.FirstOrDefault(d => d.Namespace == service.Namespace && d.Spec?.Replicas == 0
            && selector.Matches(d.Spec.Template?.Metadata?.Labels ?? new Dictionary<string, string>()))
        select new Finding($"the Service {service.Key} refuses its clients, because it has no pods",
            idle is null ? "No pod has the labels of its selector." : $"The Deployment {idle.Name} is scaled to zero.",
            (idle is null ? $"create its pods, or correct the selector with `kubectl edit service {service.Name} -n {service.Namespace}`"
                : $"kubectl scale deployment {idle.Name} -n {idle.Namespace} --replicas 1")
            + $"; if it is no longer needed: kubectl delete service {service.Name} -n {service.Namespace}");

    public static string? UntriedAddresses(Facts facts)
    {
        if (facts.Api?.GatewayAddresses is null) return facts.IsWorker ? "a worker sees only load balancers" : "Gateways cannot be listed";
        var all = PublishedAddresses.Of(facts);
        if (all.FindAll(a => ResultsOf(a, facts).Any(r => r.HasFailed)) is [_, ..] guarded)
            return $"a network policy or source ranges may keep the test out of {Advice.List(guarded.Select(a => a.ToString()))}";
        return all.FindAll(a => ResultsOf(a, facts).All(r => r.Failure is null)) is [_, ..] others
            ? $"not tried: {Advice.List(others.Select(a => a.ToString()))}"
            : ServiceChecks.Untried(all.SelectMany(a => ResultsOf(a, facts)).Where(r => r.Obstacle is not null));
    }

    public static IEnumerable<Finding> IngressesAreServed(Facts facts)
    {
        var api = facts.Api!;
        var services = api.Services.ToDictionary(s => s.Key);
        var ours = IngressAccessControl.OfGateway(api.IngressClasses, api.Ingresses).ToList();
        var refused = IngressAccessControl.Refusals(ours, key => services.GetValueOrDefault(key));
        foreach (var (key, reason) in refused)
        {
            yield return new Finding($"the Ingress {key} is not served: {reason}",
                "Without that rule, it could be open to everyone, or get the wrong requests.", IngressAccessControl.Remedy)
            { Part = Part.Upkeep };
        }

        var waiting = ours.FindAll(i =>
            !refused.ContainsKey(i.Key) && i.Status?.LoadBalancer?.Ingress is null or [] && PodChecks.IsPastStart(i, facts.Now));
        if (waiting.Count == 0) yield break;
        yield return new Finding($"Ingresses have no address: {WorkloadChecks.Names(waiting)}",
            "The gateway does not run, or its load balancer has no address.",
            $"kubectl describe daemonset,service {AddonPods.Gateway.Name} -n {AddonPods.Namespace}");
    }

    public static IEnumerable<Finding> HostPortsHideNothing(Facts facts) =>
        from result in PortTrials(facts)
        where result.HasFailed
        let port = result.Trial.Port
        from pod in facts.Objects!.Pods.Where(p => RedirectsPorts(p, result.Node) && Backends.HostPorts(p).Contains(port)).Take(1)
        let isGateway = AddonPods.Gateway.Includes(pod)
        select new Finding(
            $"{(isGateway ? "the gateway" : "the pod " + pod.Key)} hides a program that listens on port {port} of {result.Node}",
            "A host port takes precedence, so the program's clients reach the pod instead.",
            $"{facts.On(result.Node)}move the program that `sudo ss -ltnp sport = :{port}` names to another port, or "
                + (isGateway ? "give the gateway its own address with `mk init --load-balancer-pool RANGE` on the control plane"
                    : "change the pod's hostPort"));

    public static IEnumerable<TrialResult> PortTrials(Facts facts) => (facts.Trials ?? []).Where(r => r.Trial.Kind == TrialKind.FreePort);

    /// <summary>A pod in the node's network listens on its host ports itself.</summary>
    public static bool RedirectsPorts(Pod pod, string node) => pod.IsActive && pod.Spec?.NodeName == node && pod.Spec.HostNetwork != true;

    private static IEnumerable<TrialResult> ResultsOf(PublishedAddress address, Facts facts) =>
        address.Trial is { } trial ? facts.Trials!.Where(r => r.Trial == trial) : [];

    /// <summary>Policies and source ranges drop packets, so a refused connection is a fault even with them.</summary>
    private static bool IsKeptOut(TrialResult result, PublishedAddress address, ApiFacts api) => result.Failure == Trial.NoResponse
        && (address.Service is { } service ? api.IsGuarded(service) : address.Pod is { } pod && api.IsIsolated(pod, "Ingress"));

    private static Finding Explain(PublishedAddress address, List<TrialResult> failures, Facts facts)
    {
        var api = facts.Objects!;
        var title = $"{address} does not answer: {failures[0].Failure}";
        var why = $"It is an address of {address.Owner}, and was tried from {Advice.List(failures.Select(f => f.Node))}.";
        if (address.Host == facts.Kind.SharedApiAddress(facts.Spec))
        {
            return new Finding(title, $"{why} The proxy of one machine of the control plane should hold it.",
                "see `mk logs proxy` on the control plane; if another host has the address, choose a free one: mk init --api-address IP");
        }

        var node = address.Pod?.Spec?.NodeName ?? api.Nodes.FirstOrDefault(n => n.InternalIPs.Contains(address.Host))?.Name;
        var finding = new Finding(title, why, $"{facts.On(node ?? "")}mk up").At(failures.Select(f => node ?? f.Node));
        if (address.Service is { } service)
        {
            var describe = $"{facts.OnControlPlane()}kubectl describe service {service.Name} -n {service.Namespace}";
            return api.HasReadyEndpoint(service)
                ? finding with { Fix = $"{describe}, and check that its pods listen on the target port; if they do: mk up" }
                : finding with { Role = Role.Risk, Why = $"{why} The Service has no ready pod.", Fix = describe };
        }

        return address.Pod is not { } pod ? finding : finding with
        {
            Why = $"{why} The rules of the host port are missing, as after a reload of the firewall, or a firewall blocks it.",
            Fix = AddonPods.Gateway.Includes(pod)
                ? $"if it is not back within a minute, have the pod replaced: kubectl delete pod {pod.Name} -n {pod.Namespace}"
                : PodChecks.Inspection(pod, null),
        };
    }
}
