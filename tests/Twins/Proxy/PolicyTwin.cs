using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Twins.Tests.Scheduler.Inputs;
using MiniKube.Twins.Tests.Scheduler.Original;

namespace MiniKube.Twins.Tests.Proxy;

/// <summary>Gives our proxy seeded NetworkPolicies and labels in rounds. New connections must pass exactly if the oracle allows them,
/// also through a Service, and open ones must go on.</summary>
internal sealed class PolicyTwin(ApiProcesses api, LabObjects objects, NodeLab lab, Draw draw)
{
    private const int MaxTries = 10;
    private static readonly string[] Keys = ["k", "l"];

    private readonly Dictionary<string, LabPod> _pods = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Dictionary<string, string>> _namespaces = new(StringComparer.Ordinal) { ["p"] = [], ["q"] = [] };
    private readonly Dictionary<string, JsonObject> _policies = new(StringComparer.Ordinal);

    /// <summary>Each route, and the same one as a policy sees it: behind a Service, it leads to a pod.</summary>
    private readonly Dictionary<Route, Route> _routes = [];

    public int Compared { get; private set; }

    public int Denied { get; private set; }

    public List<string> Differences { get; } = [];

    public async Task CreateAsync()
    {
        foreach (var name in _namespaces.Keys) await api.CreateAsync(Draw.Object("Namespace", name, null, new { }));
        foreach (var (index, address) in NodeLab.LocalPods.Concat(NodeLab.RemotePods).Index())
            await CreatePodAsync(address, index % 2 == 0 ? "p" : "q", hasNamedPorts: index != 2);

        string[] everyone = [.. _pods.Keys, NodeLab.Client, NodeLab.Node];
        var direct =
            from source in everyone
            from target in everyone
            where source != target && (NodeLab.LocalPods.Contains(source) || NodeLab.LocalPods.Contains(target))
            from port in NodeLab.ServerPorts
            from isUdp in (bool[])[false, true]
            select new Route(source, isUdp, target, port);
        foreach (var route in direct) _routes[route] = route;
        await objects.SettleAsync(lab);
    }

    public async Task RoundAsync()
    {
        var open = await lab.ConnectAsync(_routes.Keys);
        var before = open.Where(c => c.IsAnswered).ToDictionary(c => c, c => c.LastAnswer);
        await ChangeAsync();
        var policies = _policies.Values.Select(policy => ApiJson.FromDocument<NetworkPolicy>(policy)).ToList();
        var oracle = new PolicyOracle(_pods, _namespaces, policies);
        var expected = _routes.ToDictionary(route => route.Key, route => oracle.Allows(route.Value));

        // Nothing shows when the policies have been written, so all routes are tried until they agree at the same time.
        List<Route> wrong = [.. _routes.Keys];
        for (var tries = 0; tries < MaxTries && wrong.Count > 0; tries++)
        {
            var outcomes = await lab.ProbeAsync(_routes.Keys);
            wrong = [.. _routes.Keys.Where(route => outcomes[route].Contains(" sees ", StringComparison.Ordinal) != expected[route])];
        }

        await NodeLab.AskAsync(before.Keys);
        Differences.AddRange(wrong.Select(route => $"{route} should be {(expected[route] ? "allowed" : "denied")}"));
        Differences.AddRange(before.Where(c => c.Key.LastAnswer != c.Value).Select(c => $"{c.Key.Route} was open, and has broken"));
        if (wrong.Count > 0) Differences.AddRange(_policies.Values.Select(policy => "  " + policy.ToJsonString()));
        Compared += _routes.Count + before.Count;
        Denied += expected.Values.Count(isAllowed => !isAllowed);
        open.ForEach(connection => connection.Dispose());
    }

    private static string NameOf(string address) => "pod-" + address.Replace('.', '-');

    private async Task CreatePodAsync(string address, string ns, bool hasNamedPorts)
    {
        var named = hasNamedPorts ? new[] { ("web", "TCP"), ("log", "UDP") }.ToDictionary(n => n, _ => draw.Of(NodeLab.ServerPorts)) : [];
        _pods[address] = new LabPod(ns, [], named);
        var ports = named.Select(port => new { name = port.Key.Item1, protocol = port.Key.Item2, containerPort = port.Value });
        var spec = new { nodeName = LabObjects.NodeOf(address), containers = new[] { new { name = "c", image = "none", ports } } };
        await api.CreateAsync(Draw.Object("Pod", NameOf(address), ns, new { spec, status = new { phase = "Running", podIP = address } }));

        var (_, service) = await objects.CreateServiceAsync([], isUdp: false, null, LabObjects.Endpoint(address));
        foreach (var source in NodeLab.LocalPods)
        {
            var route = new Route(source, IsUdp: false, (string)service["clusterIP"]!, (int)service["ports"]![0]!["port"]!);
            _routes[route] = route with { Address = address, Port = NodeLab.ServerPorts[0] };
        }
    }

    private async Task ChangeAsync()
    {
        foreach (var (name, labels) in _namespaces) await RelabelAsync($"/api/v1/namespaces/{name}", labels);
        foreach (var (address, pod) in _pods) await RelabelAsync($"/api/v1/namespaces/{pod.Namespace}/pods/{NameOf(address)}", pod.Labels);
        foreach (var policy in _namespaces.Keys.SelectMany(ns => (JsonObject[])[Policy(ns, "one"), Policy(ns, "two")]))
        {
            var path = ApiProcesses.PathOf(policy);
            var existed = _policies.Remove(path);
            var isWanted = !existed || draw.Chance(0.7);
            if (isWanted) _policies[path] = policy;
            if (existed) await (isWanted ? ReplaceSpecAsync(path, policy) : api.DeleteAtOnceAsync(path));
            else await api.CreateAsync(policy);
        }
    }

    /// <summary>A merge patch would join the old selector with the new one.</summary>
    private async Task ReplaceSpecAsync(string path, JsonObject policy) => (await api.Client.Raw.SendAsync(HttpMethod.Put, path,
        System.Text.Encoding.UTF8.GetBytes(policy.ToJsonString()), "application/json", accept: null, default)).EnsureSuccess();

    private Task RelabelAsync(string path, Dictionary<string, string> labels)
    {
        var wanted = Keys.ToDictionary(key => key, _ => draw.Of("x", "y", null));
        labels.Clear();
        foreach (var (key, value) in wanted.Where(label => label.Value is not null)) labels[key] = value!;
        return api.PatchAsync(path, new { metadata = new { labels = wanted } });
    }

    private JsonObject Policy(string ns, string name) => Draw.Object("NetworkPolicy", name, ns, new
    {
        spec = new
        {
            podSelector = Selector(),
            policyTypes = draw.Of<string[]>(["Ingress"], ["Egress"], ["Ingress", "Egress"]),
            ingress = Some(() => new { from = Some(Peer), ports = Some(Port) }),
            egress = Some(() => new { to = Some(Peer), ports = Some(Port) }),
        },
    });

    private object[] Some(Func<object> make) => draw.Chance(0.25) ? [] : draw.Some(make);

    private object Selector()
    {
        var (key, value, test) = (draw.Of(Keys), draw.Of("x", "y"), draw.Of("In", "NotIn", "Exists", "DoesNotExist"));
        var term = new { key, @operator = test, values = test is "In" or "NotIn" ? new[] { value } : null };
        return draw.Of<object>(new { }, new { matchLabels = Draw.Map((key, value)) }, new { matchExpressions = new[] { term } });
    }

    private object Peer()
    {
        var block = draw.Of<string[]>(["0.0.0.0/0"], ["0.0.0.0/0", "10.0.0.0/8"], ["192.0.2.0/24", "192.0.2.8/30"], ["192.0.2.9/32"],
            ["10.244.0.0/16", "10.244.1.2/31", "10.244.2.3/32"], ["::/0"]);
        return draw.Of<object>(new { podSelector = Selector() }, new { namespaceSelector = Selector() },
            new { podSelector = Selector(), namespaceSelector = Selector() },
            new { ipBlock = new { cidr = block[0], except = block[1..] } });
    }

    private object Port()
    {
        var protocol = draw.Of("TCP", "TCP", "UDP", "SCTP");
        return draw.Of<object>(new { protocol }, new { protocol, port = draw.Of(NodeLab.ServerPorts) },
            new { protocol, port = draw.Of("web", "log") }, new { protocol, port = 8080, endPort = draw.Between(8080, 8082) });
    }
}
