using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Cluster.Observation.Trials;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Mk.Tests;

/// <summary>What the doctor makes of what it has tried.</summary>
public sealed partial class DoctorTests
{
    private const string HourAgo = "'2026-05-01T11:00:00Z'";

    private static Trial Web => new(TrialKind.Connect, "192.0.2.1", 80);

    private static ApiFacts WithDns => new()
    {
        Services = [Parse<Service>("{metadata: {name: kube-dns, namespace: kube-system}, spec: {clusterIP: 10.96.0.10}}")],
        EndpointSlices = [Parse<EndpointSlice>("""
            metadata: {namespace: kube-system, labels: {kubernetes.io/service-name: kube-dns}}
            endpoints: [{addresses: [10.244.0.2]}]
            """)],
    };

    private static ApiFacts WithIngress => new()
    {
        IngressClasses = [Parse<IngressClass>("{metadata: {name: mk}, spec: {controller: mk.dev/gateway}}")],
        Ingresses = [Parse<Ingress>("{metadata: {name: web, namespace: shop}, status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}}")],
        Pods = [Parse<Pod>("""
            metadata: {name: gw, namespace: kube-system, uid: u1, labels: {app: mk-gateway}}
            spec: {nodeName: node-1, containers: [{name: c, ports: [{containerPort: 80, hostPort: 80}]}]}
            status: {phase: Running, hostIP: 192.0.2.1, conditions: [{type: Ready, status: "True"}]}
            """)],
    };

    private static NetworkPolicy DenyAll =>
        Parse<NetworkPolicy>("{metadata: {namespace: kube-system}, spec: {podSelector: {}, policyTypes: [Ingress, Egress]}}");

    [Theory]
    [InlineData("", false, "✓ a name resolves on each node")]
    [InlineData(null, false, "? a name resolves on each node (not tried on node-1)")]
    [InlineData(Trial.NoResponse, false, "✗ names do not resolve on node-1: no response")]
    [InlineData(Trial.NoResponse, true, "? a name resolves on each node (not tried on node-1: a network policy")]
    [InlineData("SERVFAIL", true, "✗ names do not resolve on node-1: SERVFAIL")]
    public void A_name_passes_only_if_it_has_resolved(string? outcome, bool hasPolicy, string line)
    {
        var facts = Tried(WithDns with { NetworkPolicies = hasPolicy ? [DenyAll] : [] }, Trial.OfDns(Healthy.Spec), outcome);
        Says(line, facts);
        Assert.Equal(line[0] != '✗', StatusCommand.Describe(facts, hidesReasons: false).IsHealthy);
    }

    [Theory]
    [InlineData("10.96.0.1", true)]
    [InlineData("10.96.0.10", false)]
    public void Disabled_DNS_is_checked_only_if_a_Service_has_taken_its_place(string address, bool isHealthy)
    {
        var service = Parse<Service>("{metadata: {name: a, namespace: b}}") with { Spec = new() { ClusterIP = address } };
        var facts = Tried(new ApiFacts { Services = [service] }, Trial.OfDns(Healthy.Spec), Trial.NoResponse);
        var status = StatusCommand.Describe(facts with { Spec = facts.Spec with { Disabled = ["dns"] } }, hidesReasons: false);
        Assert.Equal(isHealthy, status.IsHealthy);
        Assert.Contains("Disabled: dns\n", status.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void Dead_DNS_is_the_cause_and_the_lookup_its_symptom()
    {
        var facts = Tried(WithDns with { EndpointSlices = [] }, Trial.OfDns(Healthy.Spec), "connection refused");
        Says("✗ the add-on DNS is not healthy", facts);
        Says("  ✗ names do not resolve", facts);
        Assert.Contains("the add-on DNS", StatusCommand.Describe(facts, hidesReasons: false).Text, StringComparison.Ordinal);
        Assert.EndsWith("The cluster is not healthy.\n", StatusCommand.Describe(facts, hidesReasons: true).Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "✓ the add-ons run")]
    [InlineData(1, "✗ the add-on storage is not healthy: no pod serves it")]
    public void A_provisioner_is_missed_only_if_a_node_should_run_it(int wanted, string line)
    {
        var provisioner = Parse<DaemonSet>("{metadata: {name: mk-local-provisioner, namespace: kube-system}}") with
        {
            Status = new() { DesiredNumberScheduled = wanted, CurrentNumberScheduled = wanted },
        };
        Says(line, Tried(WithDns with { DaemonSets = [provisioner] }, Trial.OfDns(Healthy.Spec), ""));
    }

    [Theory]
    [InlineData(Trial.NoResponse, "✗ Services do not answer on node-1")]
    [InlineData(Trial.NoRoute, "! node-1 has no route to cluster IPs")]
    public void A_Service_must_answer(string outcome, string line) => Says(line, Tried(WithDns, Trial.OfService(Healthy.Spec), outcome));

    [Fact]
    public void A_dead_node_that_is_still_Ready_explains_lost_packets()
    {
        var node = Parse<Node>("{metadata: {name: node-2}, status: {conditions: [{type: Ready, status: 'True'}]}}");
        var facts = Tried(WithDns with { Nodes = [node] }, Trial.OfDns(Healthy.Spec), Trial.NoResponse) with
        {
            Processes = [.. Healthy.Processes.Select(p => p.Process.Node == 2 ? p with { Reason = "no response" } : p)],
        };
        Says("  ✗ names do not resolve on node-1", facts);
        Says("? every pod that should run does (kubelet-node-2", facts);
    }

    [Fact]
    public void Trials_use_a_pod_that_no_policy_restricts()
    {
        Assert.Equal("u1", TrialPlan.Of(Healthy with { Api = WithIngress }, "node-1")[0].Pod);
        Assert.Null(TrialPlan.Of(Healthy with { Api = WithIngress with { NetworkPolicies = [DenyAll] } }, "node-1")[0].Pod);
    }

    [Theory]
    [InlineData("", "✓ published addresses answer")]
    [InlineData("connection refused", "✗ 192.0.2.1:80 does not answer: connection refused")]
    [InlineData(Trial.NoResponse, "? published addresses answer (a network policy")]
    public void The_address_of_an_Ingress_must_answer(string outcome, string line) =>
        Says(line, Tried(WithIngress with { NetworkPolicies = [DenyAll] }, Web, outcome));

    [Theory]
    [InlineData("ports: [{port: 80}]", "! 192.0.2.1:80 does not answer")]
    [InlineData("ports: [{port: 80}], loadBalancerSourceRanges: [198.51.100.0/24]", "? published addresses answer (a network policy or")]
    [InlineData("ports: [{port: 80, protocol: UDP}]", "? published addresses answer (not tried: 192.0.2.1:80")]
    public void A_load_balancer_may_keep_the_test_out(string spec, string line)
    {
        var service = Parse<Service>($$"""
            metadata: {name: web, namespace: shop}
            spec: {type: LoadBalancer, {{spec}} }
            status: {loadBalancer: {ingress: [{ip: 192.0.2.1}] } }
            """);
        Says(line, Tried(WithDns with { Services = [.. WithDns.Services, service] }, Web, Trial.NoResponse));
    }

    [Fact]
    public void The_address_that_an_idle_gateway_keeps_is_not_tried()
    {
        var service = Parse<Service>("""
            metadata: {name: mk-gateway, namespace: kube-system}
            spec: {type: LoadBalancer, ports: [{port: 80}]}
            status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
            """);
        Assert.Empty(PublishedAddresses.Of(Tried(WithDns with { Services = [service] }, Web, Trial.NoResponse)));
    }

    [Fact]
    public void The_listeners_of_a_Gateway_are_tried()
    {
        var addresses = PublishedAddresses.OfGateways("""
            {"items": [{"metadata": {"namespace": "shop", "name": "main"}, "spec": {"listeners": [{"port": 80, "protocol": "HTTP"}]},
              "status": {"addresses": [{"value": "192.0.2.1"}]}}]}
            """u8.ToArray());
        Says("    It is an address of the Gateway shop/main",
            Tried(WithIngress with { Ingresses = [], GatewayAddresses = addresses }, Web, Trial.NoResponse));
    }

    [Fact]
    public void The_address_of_the_API_must_answer()
    {
        var spec = Healthy.Spec.On(new() { Name = "m1", Address = "192.0.2.2", ApiAddress = Web.Address });
        Says("✗ 192.0.2.1:6443 does not answer", Tried(WithDns, Web with { Port = 6443 }, Trial.NoResponse) with { Spec = spec });
    }

    [Fact]
    public void A_web_server_behind_a_host_port_is_a_warning() => Says("! the gateway hides a program that listens on port 80 of node-1",
        Tried(WithIngress, Web with { Kind = TrialKind.FreePort }, "in use"));

    [Theory]
    [InlineData("mk", 1)]
    [InlineData("nginx", 0)]
    public void An_Ingress_that_asks_for_access_control_is_not_served(string ingressClass, int findings)
    {
        var ingress = Parse<Ingress>($$"""
            metadata: {name: a, namespace: shop, annotations: {nginx.ingress.kubernetes.io/auth-type: basic} }
            spec: {ingressClassName: {{ingressClass}} }
            """);
        Assert.Equal(findings, Find(Healthy with { Api = WithIngress with { Ingresses = [ingress] } })
            .Count(f => f.Title.StartsWith("the Ingress shop/a is not served", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_node_whose_logs_are_gone_is_harmed()
    {
        var pod = Parse<Pod>("{metadata: {name: mk-dns-a, namespace: kube-system}, spec: {nodeName: node-1, containers: []}}");

        var root = Assert.Single(Examination.Of(Healthy with { PodsWithoutLogs = [pod] }).Roots());

        Assert.Equal("the logs of pods on node-1 are gone, such as that of kube-system/mk-dns-a", root.Title);
    }

    [Theory]
    [InlineData(HourAgo, "node-1", null, "✓ the metrics API answers for each node")]
    [InlineData(HourAgo, "node-2", null, "✗ the metrics API has nothing for node-1")]
    [InlineData("'2026-05-01T11:59:50Z'", "node-2", null, "? the metrics API answers for each node (not yet for node-1)")]
    [InlineData(HourAgo, "", "service unavailable", "✗ the metrics API does not answer: service unavailable")]
    public void Each_node_must_have_metrics(string readySince, string measured, string? failure, string line)
    {
        var node = Parse<Node>($$"""
            metadata: {name: node-1}
            status: {conditions: [{type: Ready, status: "True", lastTransitionTime: {{readySince}} }]}
            """);
        Says(line, Healthy with { Api = new ApiFacts { Nodes = [node] }, Metrics = new([measured], failure) });
    }

    [Theory]
    [InlineData("Running", "Always", "terminated: {exitCode: 255, reason: Unknown}", "their containers have ended")]
    [InlineData("Running", "Always", "waiting: {reason: ContainerCreating}", "not ready for more than 2 minutes")]
    [InlineData("Running", "Always", "running: {}", "not ready for more than 2 minutes")]
    [InlineData("Unknown", "Always", "running: {}", "Unknown")]
    [InlineData("Failed", "Always", "terminated: {exitCode: 137}", "ended, and nothing replaces them")]
    [InlineData("Running", "OnFailure", "terminated: {exitCode: 0}", null)]
    public void A_pod_that_should_run_is_reported_whatever_the_reason(string phase, string policy, string state, string? reason)
    {
        var pod = Parse<Pod>($$"""
            metadata: {name: a, namespace: kube-system}
            spec: {restartPolicy: {{policy}} }
            status:
              phase: {{phase}}
              conditions: [{type: Ready, status: "False", lastTransitionTime: {{HourAgo}} }]
              containerStatuses: [{name: c, state: { {{state}} } }]
            """);
        Assert.Equal(reason is null ? [] : [$"pods are not running ({reason}): kube-system/a"],
            Find(Healthy with { Api = new ApiFacts { Pods = [pod] } }).Select(f => f.Title));
    }

    [Fact]
    public void Pods_that_were_never_created_are_missed()
    {
        var deployment = Parse<Deployment>($$"""
            metadata: {name: web, namespace: shop, creationTimestamp: {{HourAgo}} }
            spec: {replicas: 3}
            status: {replicas: 1}
            """);
        Says("✗ workloads lack pods: deployment shop/web has 1 of 3", Healthy with { Api = new ApiFacts { Deployments = [deployment] } });
    }

    private static T Parse<T>(string yaml) => ApiJson.FromDocument<T>(YamlDocuments.Parse(yaml).Single()!);

    private static Facts Tried(ApiFacts api, Trial trial, string? outcome) =>
        Healthy with { Api = api, Trials = [new TrialResult("node-1", trial, outcome)] };

    private static void Says(string line, Facts facts) =>
        Assert.Contains("\n" + line, "\n" + Diagnosis.Text(Examination.Of(facts), listsAll: true), StringComparison.Ordinal);
}
