using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Cli.Mk.Commands.Verbs.Creating;

/// <summary><c>mk expose</c>: creates a Service with the selector, ports and labels of another object, unless flags name others.</summary>
internal sealed class ExposeCommand
{
    private readonly ObjectChoice _choice = new("TYPE NAME... or TYPE/NAME...", ChosenBy.Files);
    private readonly WriteFlags _write = new("kubectl-expose");
    private readonly Overrides _overrides = new();
    private readonly Option<string?> _name = new("--name") { Description = "name of the service (default: that of the object)" };
    private readonly Option<string?> _port = new("--port") { Description = "port of the service (default: those of the object)" };
    private readonly Option<string?> _targetPort = new("--target-port") { Description = "name or number of the container's port" };
    private readonly Option<string?> _protocol =
        new("--protocol") { Description = "network protocol of the ports", CompletionSources = { "TCP", "UDP", "SCTP" } };
    private readonly Option<string?> _type =
        new("--type") { Description = "service type", CompletionSources = { "ClusterIP", "NodePort", "LoadBalancer", "ExternalName" } };
    private readonly Option<string?> _selector = new("--selector") { Description = "labels of the pods, such as app=web" };
    private readonly Option<string?> _labels =
        new("--labels", "-l") { Description = "labels of the service (default: those of the object)" };
    private readonly Option<string?> _clusterIP =
        new("--cluster-ip") { Description = "ClusterIP to assign; None creates a headless service" };
    private readonly Option<string?> _externalIP = new("--external-ip") { Description = "additional external IP address to accept" };
    private readonly Option<string?> _balancerIP = new("--load-balancer-ip") { Description = "IP address to assign to the load balancer" };
    private readonly Option<string?> _affinity =
        new("--session-affinity") { Description = "session affinity of the service", CompletionSources = { "None", "ClientIP" } };

    public static Command Build()
    {
        var expose = new ExposeCommand();
        var command = new Command("expose", "Expose a deployment, replica set, replication controller, pod or service as a new service")
        {
            expose._name, expose._port, expose._targetPort, expose._protocol, expose._type, expose._selector, expose._labels,
            expose._clusterIP, expose._externalIP, expose._balancerIP, expose._affinity,
        };
        return expose._write.Verb(expose._overrides.AddTo(expose._choice.AddTo(command)), expose.RunAsync);
    }

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken) =>
        await (await _choice.ResolveAsync(session, arguments, cancellationToken)).ForEachAsync(ObjectReading.UnlessInFile, async target =>
        {
            var type = BuiltInResources.Of<Service>();
            var source = SourceOf(target.Address.Type, target.Item);
            var service = _overrides.Apply(arguments, ServiceFor(source, arguments).ToJson(), type);
            await _write.PrintAsync(arguments, type, await _write.CreateAsync(session, arguments, type, service, cancellationToken),
                "exposed" + _write.DryRun.Suffix(arguments));
        }, ifNone: null, cancellationToken);

    private ExposedService ServiceFor(Source source, ParseResult arguments)
    {
        string? Value(Option<string?> option) => arguments.GetValue(option) is { Length: > 0 } value ? value : null;
        var selector = Value(_selector) is { } pods ? KeyValues.Labels(pods) : source.Selector;
        if (selector is not { Count: > 0 })
            throw new CommandException($"couldn't retrieve selectors via --selector flag or introspection: {source.WithoutSelector}");
        List<int> ports = [.. Value(_port)?.Split(',').Select(ExposedService.ParsePort) ?? source.Ports.Select(p => p.Number).Distinct()];
        if (ports.Count == 0 && Value(_clusterIP) != "None")
            throw new CommandException("couldn't find port via --port flag or introspection");
        if (Value(_affinity) is not (null or "None" or "ClientIP"))
            throw new CommandException($"unknown session affinity: {Value(_affinity)}");
        var name = source.Item.Name;
        return new ExposedService(Value(_name) ?? name[..Math.Min(name.Length, NameRules.LabelMax)], selector, ports)
        {
            Labels = Value(_labels) is { } labels ? KeyValues.Labels(labels) : source.Item.Labels,
            Protocols = port => Value(_protocol) is { } protocol
                ? [protocol]
                : [.. source.Ports.Where(p => p.Number == port).Select(p => p.Protocol ?? "TCP").Distinct()],
            TargetPort = Value(_targetPort),
            More = new Dictionary<string, JsonNode?>
            {
                ["type"] = Value(_type),
                ["clusterIP"] = Value(_clusterIP),
                ["sessionAffinity"] = Value(_affinity),
                ["loadBalancerIP"] = Value(_type) == "LoadBalancer" ? Value(_balancerIP) : null,
                ["externalIPs"] = Value(_externalIP) is { } address ? new JsonArray(address) : null,
            },
        };
    }

    private static Source SourceOf(ResourceType type, JsonObject item)
    {
        try
        {
            return (type.Schema is null ? "" : type.Kind) switch
            {
                "Pod" when ApiJson.FromDocument<Pod>(item) is var pod =>
                    new Source(pod, pod.Labels, PortsOf(pod.Spec), "the pod has no labels and cannot be exposed"),
                "Service" when ApiJson.FromDocument<Service>(item) is var service => new Source(service, service.Spec?.Selector,
                    [.. (service.Spec?.Ports ?? []).Select(p => (p.Port, p.Protocol))], "the service has no pod selector set"),
                "ReplicationController" when ApiJson.FromDocument<ReplicationController>(item) is var owner =>
                    new Source(owner, owner.Spec?.Selector, PortsOf(owner.Spec?.Template?.Spec), "it has no selector"),
                "Deployment" when ApiJson.FromDocument<Deployment>(item) is var owner =>
                    Of(owner, owner.Spec?.Selector, owner.Spec?.Template),
                "ReplicaSet" when ApiJson.FromDocument<ReplicaSet>(item) is var owner =>
                    Of(owner, owner.Spec?.Selector, owner.Spec?.Template),
                _ => throw new CommandException($"cannot expose a {type.Kind}.{type.Group}".TrimEnd('.')),
            };
        }
        catch (JsonException e)
        {
            throw new CommandException($"unable to decode the {type.Kind}: {e.Message}");
        }
    }

    private static Source Of(IKubeObject owner, LabelSelector? selector, PodTemplateSpec? template) =>
        new(owner, selector?.MatchExpressions is [_, ..] ? null : selector?.MatchLabels, PortsOf(template?.Spec),
            selector?.MatchExpressions is [_, ..] ? "couldn't convert expressions to map-based selector format"
                : $"invalid {(owner is Deployment ? "deployment" : "replicaset")}: no selectors, therefore cannot be exposed");

    private static List<(int, string?)> PortsOf(PodSpec? spec) =>
        [.. (spec?.Containers ?? []).SelectMany(c => c.Ports ?? []).Select(p => (p.ContainerPortValue, p.Protocol))];

    /// <param name="WithoutSelector">The explanation if <paramref name="Selector"/> is empty.</param>
    private sealed record Source(IKubeObject Item, IReadOnlyDictionary<string, string>? Selector,
        IReadOnlyList<(int Number, string? Protocol)> Ports, string WithoutSelector);
}
