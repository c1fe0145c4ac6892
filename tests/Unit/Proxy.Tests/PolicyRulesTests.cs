using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Node.Proxy.Policies;
using MiniKube.Node.Proxy.Services;

namespace MiniKube.Proxy.Tests;

public sealed class PolicyRulesTests
{
    private static readonly LabelSelector Everything = new();
    private static readonly PolicyPod Web = Pod("web", "10.244.1.2",
        ports: [new ContainerPort { Name = "http", ContainerPortValue = 8080 }]);
    private static readonly PolicyPod Client = Pod("client", "10.244.2.3", node: "node-2");
    private static readonly PolicyPod Stranger = Pod("stranger", "10.244.2.4", ns: "other", node: "node-2");

    internal static PolicyPod Pod(string name, string? ip, string ns = "default", string node = "node-1",
        IReadOnlyList<ContainerPort>? ports = null) => PolicyPod.Of(new Pod
        {
            Metadata = new ObjectMeta { Namespace = ns, Name = name, Labels = new Dictionary<string, string> { ["app"] = name } },
            Spec = new PodSpec { NodeName = node, Containers = [new Container { Ports = ports }] },
            Status = new PodStatus { Phase = "Running", PodIP = ip },
        });

    internal static NetworkPolicy Policy(NetworkPolicySpec spec, string app = "web") => new()
    {
        Metadata = new ObjectMeta { Namespace = "default", Name = "policy" },
        Spec = spec with
        {
            PodSelector = Named(app),
            PolicyTypes = [.. spec.Ingress is null ? [] : new[] { "Ingress" }, .. spec.Egress is null ? [] : new[] { "Egress" }],
        },
    };

    internal static RuleSet Rules(IReadOnlyCollection<NetworkPolicy> policies, params PolicyPod[] pods) => PolicyRules.Build(policies,
        new PolicyObjects(IpFamily.V4, pods, new Dictionary<string, IReadOnlyDictionary<string, string>>
        {
            ["default"] = new Dictionary<string, string>(),
            ["other"] = new Dictionary<string, string> { ["team"] = "other" },
        }), "node-1", ["10.244.1.0/24"]);

    private static LabelSelector Named(string app) => new() { MatchLabels = new Dictionary<string, string> { ["app"] = app } };

    /// <summary>The rules of the only policy, with those of its peers and of their networks after them.</summary>
    private static string[] PolicyChains(RuleSet rules) =>
        [.. rules.Mangle.Chains.Where(c => c.Key.Contains("-POL-", StringComparison.Ordinal))
            .Concat(rules.Mangle.Chains.Where(c => c.Key.Contains("-SET-", StringComparison.Ordinal)))
            .Concat(rules.Mangle.Chains.Where(c => c.Key.Contains("-NET-", StringComparison.Ordinal)))
            .SelectMany(c => c.Value)
            .Select(r => System.Text.RegularExpressions.Regex.Replace(r, "MK-NP.-SET-[A-Z2-7]+", "PEERS")
                .Replace("MARK --set-xmark 0x20000/0x20000", "ALLOW", StringComparison.Ordinal))];

    private static string[] From(NetworkPolicyPeer peer) =>
        PolicyChains(Rules([Policy(new() { Ingress = [new() { From = [peer] }] })], Web, Client, Stranger));

    [Fact]
    public void WithoutPoliciesEveryPacketPasses() => Assert.Empty(Rules([], Web, Client).Mangle["MK-NETPOL"]!);

    [Fact]
    public void PacketsWithForgedSendersAreDroppedBeforeConnectionTracking()
    {
        var rules = Rules([], Web);
        Assert.Equal(["-i veth+ -m rpfilter --invert -j DROP"], rules.Table("raw")["MK-NETPOL-SENDERS"]);
        Assert.Contains(rules.Jumps, j => j is { Table: "raw", Chain: "PREROUTING" });
    }

    [Fact]
    public void SelectedPodsAreClosedOthersAreOpenAndUnknownOnesWait()
    {
        var rules = Rules([Policy(new() { Ingress = [] })], Web, Pod("open", "10.244.1.3"), Pod("starting", null), Client);
        Assert.Equal(
            [
                "-i veth+ -j MARK --set-xmark 0x10000/0x10000",
                "-o veth+ -j MARK --set-xmark 0x10000/0x10000",
                "-p tcp -m tcp ! --tcp-flags SYN,ACK SYN -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN",
                "! -p tcp -m conntrack --ctstate RELATED,ESTABLISHED -j RETURN",
                "-d 10.244.1.0/24 -j MK-NETPOL-INGRESS",
            ],
            rules.Mangle["MK-NETPOL"]);
        var pod = PolicyDirection.Ingress.PodChain(Web);
        Assert.Equal(
            [
                "-d 10.244.1.3/32 -j RETURN",
                $"-d 10.244.1.2/32 -g {pod}",
                "-m comment --comment \"pods whose policies are not known yet\" -j DROP",
            ],
            rules.Mangle["MK-NETPOL-INGRESS"]);
        Assert.Equal("-s 10.244.1.2/32 -m comment --comment \"default/web\" -j RETURN", rules.Mangle[pod]![0]);
        Assert.Equal("-m mark ! --mark 0x20000/0x20000 -j DROP", rules.Mangle[pod]![^1]);
    }

    [Fact]
    public void ARestartedPodIsReachableBeforeTheApiServerKnowsItsAddress()
    {
        var folder = Directory.CreateTempSubdirectory("mk-proxy-test-");
        try
        {
            static string Result(string address) => $$$"""
                {"kind": "cniCacheV1", "containerId": "c", "ifName": "eth0", "networkName": "podnet",
                 "cniArgs": [["IgnoreUnknown", "1"], ["K8S_POD_NAMESPACE", "default"], ["K8S_POD_NAME", "web"], ["K8S_POD_UID", "uid-1"]],
                 "result": {"cniVersion": "0.4.0", "ips": [{"version": "4", "address": "{{{address}}}/24", "gateway": "10.244.1.1"}]}}
                """;
            using var addresses = new PodAddresses(folder.FullName);
            File.WriteAllText(Path.Combine(folder.FullName, "podnet-old-eth0"), Result("10.244.1.2"));
            File.SetLastWriteTimeUtc(Path.Combine(folder.FullName, "podnet-old-eth0"), DateTime.UnixEpoch);
            File.WriteAllText(Path.Combine(folder.FullName, "podnet-new-eth0"), Result("10.244.1.7"));
            File.WriteAllText(Path.Combine(folder.FullName, "podnet-half-eth0"), "{\"kind\": ");
            File.WriteAllText(Path.Combine(folder.FullName, "cni-loopback-new-lo"), Result("127.0.0.1"));
            File.SetLastWriteTimeUtc(Path.Combine(folder.FullName, "cni-loopback-new-lo"), DateTime.UtcNow.AddMinutes(1));
            Assert.Equal(["10.244.1.7"], Assert.Single(addresses.Read(), a => a.Key == "uid-1").Value);
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        var rules = Rules([Policy(new() { Ingress = [] })], Web.At(["10.244.1.7"]));
        Assert.Contains($"-d 10.244.1.7/32 -g {PolicyDirection.Ingress.PodChain(Web)}", rules.Mangle["MK-NETPOL-INGRESS"]!);
    }

    [Fact]
    public void PeersAreSelectedByPodByNamespaceAndByBoth()
    {
        Assert.Equal(["-j PEERS", "-s 10.244.2.3/32 -j ALLOW"], From(new() { PodSelector = Named("client") }));
        Assert.Equal(["-j PEERS", "-s 10.244.2.4/32 -j ALLOW"],
            From(new() { NamespaceSelector = new() { MatchLabels = new Dictionary<string, string> { ["team"] = "other" } } }));
        Assert.Equal(["-j PEERS"], From(new() { PodSelector = Named("stranger") }));
        Assert.Equal(["-j PEERS", "-s 10.244.2.4/32 -j ALLOW"],
            From(new() { PodSelector = Named("stranger"), NamespaceSelector = Everything }));
    }

    [Theory]
    [InlineData("10.0.0.0/8", "", "-s 10.0.0.0/8 -j ALLOW")]
    [InlineData("0.0.0.0/0", "", "-j ALLOW")]
    [InlineData("10.1.2.0/24", "10.1.2.128/26,10.1.2.3/32",
        "-s 10.1.2.0/24 -j NETWORK; -s 10.1.2.128/26 -j RETURN; -s 10.1.2.3/32 -j RETURN; -j ALLOW")]
    [InlineData("fd00::/8", "", "")]
    public void ABlockIsAllowedExceptForItsExceptions(string cidr, string except, string expected)
    {
        var block = new IPBlock { Cidr = cidr, Except = except.Split(',', StringSplitOptions.RemoveEmptyEntries) };
        var rules = From(new() { IpBlock = block }).Skip(1)
            .Select(r => System.Text.RegularExpressions.Regex.Replace(r, "MK-NPI-NET-[A-Z2-7]+", "NETWORK"));
        Assert.Equal(expected, string.Join("; ", rules));
    }

    [Fact]
    public void PoliciesWithTooManyRulesAllowNothing()
    {
        NetworkPolicyPeer[] blocks = [.. Enumerable.Range(0, PolicyRules.MaxRulesPerNamespace).Select(
            i => new NetworkPolicyPeer { IpBlock = new() { Cidr = $"1.{i >> 16}.{(i >> 8) & 255}.{i & 255}/32" } })];
        var tooLarge = new List<string>();
        var policy = Policy(new() { Ingress = [new() { From = blocks }] });
        var rules = PolicyRules.Build([policy],
            new PolicyObjects(IpFamily.V4, [Web], new Dictionary<string, IReadOnlyDictionary<string, string>>()),
            "node-1", ["10.244.1.0/24"], tooLarge);
        Assert.Equal("default/policy", Assert.Single(tooLarge));
        Assert.Empty(rules.Mangle[PolicyDirection.Ingress.PolicyChain(policy)]!);
        Assert.Equal("-m mark ! --mark 0x20000/0x20000 -j DROP", rules.Mangle[PolicyDirection.Ingress.PodChain(Web)]![^1]);
    }

    [Fact]
    public void EveryNumberOfANamedPortIsAllowed()
    {
        var stranger = Pod("stranger", Stranger.Ip, "other",
            ports: [.. Enumerable.Range(1, 250).Select(n => new ContainerPort { Name = "dns", ContainerPortValue = n })]);
        var policy = Policy(new() { Egress = [new() { Ports = [new() { Port = "dns" }] }] });
        Assert.Equal(250, PolicyChains(Rules([policy], Web, stranger)).Length);
    }

    [Theory]
    [InlineData("http", 20)]
    [InlineData("unknown", 200)]
    public void NamedPortsCannotCauseUnlimitedWork(string name, int rules)
    {
        var pod = Pod("web", Web.Ip, ports: [.. Enumerable.Range(1, 60_000).Select(n => new ContainerPort { Name = "http", ContainerPortValue = n })]);
        var rule = new NetworkPolicyIngressRule { Ports = [.. Enumerable.Repeat(new NetworkPolicyPort { Port = name }, 1000)] };
        var tooLarge = new List<string>();
        PolicyRules.Build([Policy(new() { Ingress = [.. Enumerable.Repeat(rule, rules)] })],
            new PolicyObjects(IpFamily.V4, [pod], new Dictionary<string, IReadOnlyDictionary<string, string>>()),
                "node-1", ["10.244.1.0/24"], tooLarge);
        Assert.Single(tooLarge);
    }

    [Theory]
    [InlineData("pod selector")]
    [InlineData("peer")]
    [InlineData("named ports")]
    public void SelectorsAndNamesCannotBeComparedWithoutLimit(string where)
    {
        string[] values = [.. Enumerable.Repeat("v", 1999)];
        var large = new LabelSelector { MatchExpressions = [new() { Key = "k", Operator = "In", Values = values }] };
        var selecting = Policy(new()) with { Spec = new() { PodSelector = large, PolicyTypes = ["Ingress"] } };
        var peer = new NetworkPolicyPeer { PodSelector = large };
        var names = new NetworkPolicyEgressRule { Ports = [.. Enumerable.Repeat(new NetworkPolicyPort { Port = "none" }, 1000)] };
        NetworkPolicy[] policies = where switch
        {
            "pod selector" => [.. Enumerable.Repeat(selecting, 80)],
            "peer" => [Policy(new() { Ingress = [new() { From = [.. Enumerable.Repeat(peer, 6)] }] })],
            _ => [Policy(new() { Egress = [.. Enumerable.Repeat(names, 11)] })],
        };
        var others = Enumerable.Range(0, 1000).Select(i => PolicyPod.Of(new Pod
        {
            Metadata = new ObjectMeta { Namespace = "default", Name = $"p{i}" },
            Spec = new PodSpec { Containers = [new() { Name = "c", Ports = [new() { Name = "http", ContainerPortValue = 80 }] }] },
            Status = new PodStatus { PodIP = $"10.9.{i >> 8}.{i & 255}" },
        }));
        var namespaces = new Dictionary<string, IReadOnlyDictionary<string, string>> { ["default"] = new Dictionary<string, string>() };
        var tooLarge = new List<string>();
        PolicyRules.Build(policies, new PolicyObjects(IpFamily.V4, [Web, .. others], namespaces), "node-1", ["10.244.1.0/24"], tooLarge);
        Assert.NotEmpty(tooLarge);
    }

    [Fact]
    public void APolicyThatIsTooLargeDoesNotIsolateOtherPods()
    {
        var large = new LabelSelector { MatchExpressions = [new() { Key = "k", Operator = "In", Values = [.. Enumerable.Repeat("v", 1999)] }] };
        var egress = Policy(new() { Egress = [new() { To = [.. Enumerable.Repeat(new NetworkPolicyPeer { PodSelector = large }, 80)] }] });
        var rules = Rules([egress, Policy(new() { Ingress = [] })], Web, Pod("unselected", "10.244.1.3"));
        Assert.All(rules.Mangle.Chains.SelectMany(c => c.Value).Where(r => r.Contains("10.244.1.3", StringComparison.Ordinal)),
            rule => Assert.EndsWith("RETURN", rule, StringComparison.Ordinal));
    }

    [Fact]
    public void PortsHaveProtocolsRangesAndNames()
    {
        NetworkPolicyPort[] ports = [new() { Port = 80 }, new() { Port = 8000, EndPort = 9000, Protocol = "UDP" }, new() { Port = "http" },
            new() { Protocol = "SCTP" }];
        Assert.Equal(
            [
                "-p tcp -m tcp --dport 80 -j ALLOW",
                "-p udp -m udp --dport 8000:9000 -j ALLOW",
                "-d 10.244.1.2/32 -p tcp -m tcp --dport 8080 -j ALLOW",
                "-p sctp -j ALLOW",
            ],
            PolicyChains(Rules([Policy(new() { Ingress = [new() { Ports = ports }] })], Web, Client)));
    }

    [Fact]
    public void TheNameOfAnEgressPortIsThatOfTheReceiver()
    {
        var client = Pod("client", "10.244.1.9");
        var rule = new NetworkPolicyEgressRule { Ports = [new() { Port = "http" }], To = [new() { PodSelector = Everything }] };
        var policy = Policy(new() { Egress = [rule] }, "client");
        Assert.Equal(
            ["-d 10.244.1.2/32 -p tcp -m tcp --dport 8080 -j PEERS", "-d 10.244.1.9/32 -j ALLOW", "-d 10.244.1.2/32 -j ALLOW"],
            PolicyChains(Rules([policy], Web, client)));
    }

    [Fact]
    public void AnOutdatedAddressOfAnotherPodDoesNotLiftAPolicy()
    {
        var (policy, web) = (Policy(new() { Ingress = [] }), Web.At([Web.Ip!]));
        Assert.Equal(Rules([policy], web).Mangle["MK-NETPOL-INGRESS"],
            Rules([policy], web, Pod("ended", Web.Ip, ns: "a")).Mangle["MK-NETPOL-INGRESS"]);
    }

    [Fact]
    public void ANewPodOfALargeClusterRewritesOnlyTheChainsOfItsNetwork()
    {
        PolicyPod[] pods =
            [Web, .. Enumerable.Range(0, 1000).Select(i => Pod($"p{i}", $"10.244.{2 + (i / 200)}.{(i % 200) + 2}", node: "node-2"))];
        var policy = Policy(new() { Ingress = [new() { From = [new() { PodSelector = Everything }] }] });
        var before = Rules([policy], pods).Mangle;
        var after = Rules([policy], [.. pods, Pod("new", "10.244.3.250", node: "node-2")]).Mangle;
        var changed = Assert.Single(after.Chains, c => before[c.Key]?.SequenceEqual(c.Value) != true);
        Assert.Equal(201, changed.Value.Count);
        Assert.Contains("-s 10.244.3.250/32 -j MARK --set-xmark 0x20000/0x20000", changed.Value);
    }
}
