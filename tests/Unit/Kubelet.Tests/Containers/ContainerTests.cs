using static MiniKube.Kubelet.Tests.Samples;

namespace MiniKube.Kubelet.Tests.Containers;

public sealed class ContainerTests
{
    [Theory]
    [InlineData("$(A)", "1")]
    [InlineData("x-$(A)-$(B)", "x-1-$(B)")]
    [InlineData("$$(A)", "$(A)")]
    [InlineData("$(A", "$(A")]
    [InlineData("$", "$")]
    [InlineData("a$b", "a$b")]
    public void References_are_expanded(string input, string expected) =>
        Assert.Equal(expected, VariableExpansion.Expand(input, name => name == "A" ? "1" : null));

    [Theory]
    [InlineData("metadata.name", "web")]
    [InlineData("metadata.namespace", "shop")]
    [InlineData("metadata.labels['app']", "web")]
    [InlineData("metadata.labels", "app=\"web\"")]
    [InlineData("status.podIP", "10.1.1.1")]
    [InlineData("status.hostIP", "10.89.0.11")]
    [InlineData("spec.nodeName", "node-1")]
    [InlineData("spec.nope", null)]
    public void Fields_of_the_pod_can_be_asked_for(string path, string? expected) =>
        Assert.Equal(expected, FieldPaths.Field(Pod(), path, ["10.1.1.1"], ["10.89.0.11"]));

    [Fact]
    public void Resources_are_divided_and_rounded_up_and_fall_back_to_the_node()
    {
        var main = Container("main") with
        {
            Resources = new ResourceRequirements { Requests = new Dictionary<string, Quantity> { ["cpu"] = new("250m") } },
        };
        var allocatable = new Dictionary<string, Quantity> { ["memory"] = new("2Gi") };
        Assert.Equal("1", FieldPaths.Resource(Pod(main), "main", new ResourceFieldSelector { Resource = "requests.cpu" }, allocatable));
        var limited = Pod(Container("a")).With(
            s => s with { Resources = new() { Limits = new Dictionary<string, Quantity> { ["memory"] = new("1k") } } });
        Assert.Equal("1000", FieldPaths.Resource(limited, "a", new ResourceFieldSelector { Resource = "limits.memory" }, allocatable));
        Assert.Equal("250",
            FieldPaths.Resource(Pod(main), "main", new ResourceFieldSelector { Resource = "requests.cpu", Divisor = new Quantity("1m") },
                allocatable));
        Assert.Equal("2048",
            FieldPaths.Resource(Pod(main), "main", new ResourceFieldSelector { Resource = "limits.memory", Divisor = new Quantity("1Mi") },
                allocatable));
    }

    [Fact]
    public void Services_of_the_namespace_and_the_api_server_appear_in_the_environment()
    {
        Service Make(string ns, string name, string ip) => new()
        {
            Metadata = new ObjectMeta { Name = name, Namespace = ns },
            Spec = new ServiceSpec { ClusterIP = ip, Ports = [new ServicePort { Name = "http", Port = 80, Protocol = "TCP" }] },
        };
        Service[] services = [Make("default", "kubernetes", "10.96.0.1"), Make("shop", "my-db", "10.96.0.9"),
            Make("other", "x", "10.96.0.8"), Make("shop", "headless", "None")];
        var env = ServiceEnvironment.Build(services, "shop", enableLinks: true);
        Assert.Equal("10.96.0.9", env["MY_DB_SERVICE_HOST"]);
        Assert.Equal("80", env["MY_DB_SERVICE_PORT_HTTP"]);
        Assert.Equal("tcp://10.96.0.9:80", env["MY_DB_PORT"]);
        Assert.Equal("10.96.0.9", env["MY_DB_PORT_80_TCP_ADDR"]);
        Assert.DoesNotContain("X_SERVICE_HOST", env.Keys);
        Assert.DoesNotContain("HEADLESS_SERVICE_HOST", env.Keys);
        Assert.Equal(["KUBERNETES"],
            ServiceEnvironment.Build(services, "shop", enableLinks: false).Keys.Select(k => k.Split('_')[0]).Distinct());
    }

    [Fact]
    public void The_resolver_follows_the_dns_policy()
    {
        var node = ResolverConfig.Parse("# x\nnameserver 8.8.8.8\nsearch corp.example\noptions timeout:1\n");
        var first = DnsConfig.For(Pod(), ["10.96.0.10"], "cluster.local", node);
        Assert.Equal(["10.96.0.10"], first.Servers);
        Assert.Equal(["shop.svc.cluster.local", "svc.cluster.local", "cluster.local", "corp.example"], first.Searches);
        Assert.Equal(["ndots:5"], first.Options);
        Assert.Equal(["8.8.8.8"],
            DnsConfig.For(Pod().With(s => s with { HostNetwork = true }), ["10.96.0.10"], "cluster.local", node).Servers);
        var own = Pod().With(
            s => s with
            {
                DnsPolicy = "None",
                DnsConfig = new PodDNSConfig
                {
                    Nameservers = ["1.1.1.1"],
                    Options = [new PodDNSConfigOption { Name = "ndots", Value = "2" }],
                },
            });
        var none = DnsConfig.For(own, ["10.96.0.10"], "cluster.local", node);
        Assert.Equal(["1.1.1.1"], none.Servers);
        Assert.Equal(["ndots:2"], none.Options);
    }

    [Fact]
    public void The_sandbox_carries_identity_ports_and_namespaces()
    {
        var pod = Pod(Container("main") with { Ports = [new ContainerPort { ContainerPortValue = 80, HostPort = 8080, Protocol = "UDP" }] })
            .With(s => s with { HostPID = true });
        var config = SandboxConfig.Build(pod, 3, Defaults);
        Assert.Equal(("web", "shop", "u-1", 3u),
            (config.Metadata.Name, config.Metadata.Namespace, config.Metadata.Uid, config.Metadata.Attempt));
        Assert.Equal("u-1", config.Labels[RuntimeLabels.PodUid]);
        Assert.Equal((8080, Cri.Protocol.Udp), (config.PortMappings[0].HostPort, config.PortMappings[0].Protocol));
        Assert.Equal("/logs/shop_web_u-1", config.LogDirectory);
        Assert.Equal("/mk/node-1/kubepods/ns-shop/podu-1", config.Linux.CgroupParent);
        Assert.Equal(Cri.NamespaceMode.Node, config.Linux.SecurityContext.NamespaceOptions.Pid);
    }

    [Fact]
    public void A_pod_on_the_nodes_network_has_no_name_of_its_own_and_no_port_mappings()
    {
        var pod = Pod(Container("main") with { Ports = [new ContainerPort { ContainerPortValue = 80, HostPort = 80 }] }).With(
            s => s with { HostNetwork = true });
        var config = SandboxConfig.Build(pod, 0, Defaults);
        Assert.Empty(config.Hostname);
        Assert.Empty(config.PortMappings);
    }

    [Fact]
    public void AppArmor_and_SELinux_settings_reach_the_runtime()
    {
        var context = new PodSecurityContext
        {
            AppArmorProfile = new AppArmorProfile { Type = "Localhost", LocalhostProfile = "mine" },
            SeLinuxOptions = new SELinuxOptions { Level = "s0:c1" },
        };
        var main = Container("main");
        var built = SecurityContexts.Build(Pod(main).With(s => s with { SecurityContext = context }), main, new ImageUser(0, ""), "/p");
        Assert.Equal(("mine", "s0:c1"), (built.Apparmor.LocalhostRef, built.SelinuxOptions.Level));
    }

    [Fact]
    public void The_containers_security_settings_win_over_the_pods()
    {
        var main = Container("main") with
        {
            SecurityContext = new SecurityContext
            {
                RunAsUser = 7,
                ReadOnlyRootFilesystem = true,
                AllowPrivilegeEscalation = false,
                Capabilities = new Capabilities { Drop = ["ALL"] },
            }
        };
        var pod = Pod(main).With(
            s => s with
            {
                SecurityContext = new PodSecurityContext
                {
                    RunAsUser = 1,
                    RunAsGroup = 2,
                    FsGroup = 3,
                    SupplementalGroups = [4],
                }
            });
        var context = SecurityContexts.Build(pod, main, new ImageUser(null, ""), "/profiles");
        Assert.Equal((7L, 2L), (context.RunAsUser.Value, context.RunAsGroup.Value));
        Assert.Equal([3L, 4L], context.SupplementalGroups);
        Assert.True(context is { ReadonlyRootfs: true, NoNewPrivs: true });
        Assert.Equal(["ALL"], context.Capabilities.DropCapabilities);
        Assert.Contains("/proc/kcore", context.MaskedPaths);
        Assert.Contains("/proc/interrupts", context.MaskedPaths);
    }

    [Theory]
    [InlineData("", 0L)]
    [InlineData("app", null)]
    public void The_group_is_set_even_if_no_user_is(string name, long? uid)
    {
        var pod = Pod().With(s => s with { SecurityContext = new PodSecurityContext { RunAsGroup = 2 } });
        var context = SecurityContexts.Build(pod, pod.Spec!.Containers[0], new ImageUser(null, name), "/profiles");
        Assert.Equal((uid, name, 2L), (context.RunAsUser?.Value, context.RunAsUsername, context.RunAsGroup?.Value));
    }

    [Theory]
    [InlineData(0L, "", false)]
    [InlineData(1L << 32, "", false)]
    [InlineData(-1L, "", false)]
    [InlineData(null, "", false)]
    [InlineData(null, "app", false)]
    [InlineData(100L, "", true)]
    public void Root_is_refused_where_it_is_forbidden(long? uid, string name, bool allowed)
    {
        var pod = Pod().With(s => s with { SecurityContext = new PodSecurityContext { RunAsNonRoot = true } });
        var problem = Record.Exception(() => SecurityContexts.Build(pod, pod.Spec!.Containers[0], new ImageUser(uid, name), "/profiles"));
        Assert.Equal(allowed, problem is null);
    }

    [Fact]
    public void A_pod_that_wants_a_user_namespace_does_not_run_without_one()
    {
        var pod = Pod().With(s => s with { HostUsers = false });
        Assert.Throws<ContainerConfigException>(
            () => SecurityContexts.Build(pod, pod.Spec!.Containers[0], new ImageUser(null, ""), "/profiles"));
    }

    [Fact]
    public void Commands_are_expanded_and_the_container_is_labelled_for_adoption()
    {
        var main = Container("main") with { Command = ["sh", "-c", "echo $(WHO) $(NOPE)"] };
        var config = ContainerConfigs.Build(new ContainerInputs
        {
            Pod = Pod(main),
            Container = main,
            ImageRef = "sha256:1",
            RestartCount = 4,
            Environment = [KeyValuePair.Create("WHO", "you")],
        });
        Assert.Equal(["sh", "-c", "echo you $(NOPE)"], config.Command);
        Assert.Equal("main/4.log", config.LogPath);
        Assert.Equal("4", config.Annotations[RuntimeLabels.RestartCount]);
        Assert.Equal(ContainerHash.Of(main), ContainerHash.Parse(config.Annotations[RuntimeLabels.ContainerHash]));
    }

    [Theory]
    [InlineData("10.0.0.10 node-10\n", "10.0.0.10 node-10\n\n10.0.0.1\tnode-1\n")]
    [InlineData("127.0.1.1\tnode-1\n", "127.0.1.1\tnode-1\n")]
    public void A_pod_on_the_network_of_its_node_can_resolve_its_host_name(string nodeHosts, string expected) =>
        Assert.EndsWith(expected, HostsFile.ForHostNetwork(Pod(), nodeHosts, "node-1", ["10.0.0.1"]), StringComparison.Ordinal);

    [Fact]
    public void The_hosts_file_names_the_pod_and_its_aliases()
    {
        var pod = Pod().With(s => s with { HostAliases = [new HostAlias { Ip = "1.2.3.4", Hostnames = ["a", "b"] }], Subdomain = "sub" });
        var text = HostsFile.ForPod(pod, ["10.244.1.5"], "cluster.local");
        Assert.Contains("10.244.1.5\tweb.sub.shop.svc.cluster.local\tweb\n", text, StringComparison.Ordinal);
        Assert.Equal(text, HostsFile.ForPod(pod.With(s => s with { SetHostnameAsFQDN = true }), ["10.244.1.5"], "cluster.local"));
        Assert.Contains("1.2.3.4\ta\tb\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_pod_cannot_make_the_lists_of_the_runtime_too_long_to_be_read()
    {
        var many = Enumerable.Range(0, 10_000).ToDictionary(i => $"example.com/label-{i}", _ => new string('x', 60));
        var pod = Pod() with { Metadata = Pod().Metadata! with { Labels = many, Annotations = many } };
        var resources = many.ToDictionary(l => l.Key, _ => new Quantity("0"));
        resources["cpu"] = new Quantity("1");
        var main = Container("main") with
        {
            TerminationMessagePath = "/" + new string('x', 1_000_000),
            Resources = new ResourceRequirements { Requests = resources },
        };
        var config = ContainerConfigs.Build(new ContainerInputs { Pod = pod, Container = main, ImageRef = "i", Environment = [] });
        Assert.InRange(SandboxConfig.Build(pod, 0, Defaults).CalculateSize(), 1, 64 * 1024);
        Assert.InRange(config.CalculateSize(), 1, 64 * 1024);
        Assert.Contains("\"cpu\":\"1\"", config.Annotations[RuntimeLabels.Resources], StringComparison.Ordinal);
    }

    [Fact]
    public void What_containers_can_write_to_in_etc_is_in_the_folder_of_the_pod()
    {
        var root = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;
        try
        {
            var paths = new KubeletPaths(root, root);
            var node = new NodeEnvironment
            {
                NodeName = "node-1",
                Addresses = [],
                Allocatable = new Dictionary<string, Quantity>(),
                MemoryBytes = 1,
                Sandbox = Defaults,
            };
            var context = new StartContext(Pod(), "s", SandboxConfig.Build(Pod(), 0, Defaults), ["10.244.1.5"],
                new PodVolumes(new Dictionary<string, MountedVolume>(), null));
            var mounts = new SystemFiles(paths, node).Write(context, Container("main"));
            Assert.Equal(["/etc/hosts", "/etc/hostname", "/etc/resolv.conf"], mounts.Select(m => m.ContainerPath));
            Assert.All(mounts, m => Assert.StartsWith(paths.Pod(Pod().Uid), m.HostPath, StringComparison.Ordinal));
            Assert.Equal("search shop.svc.cluster.local svc.cluster.local cluster.local\nnameserver 10.96.0.10\noptions ndots:5\n",
                File.ReadAllText(mounts[2].HostPath));

            foreach (var damaged in (string[])["", "search sh", "\0\0\0"])
            {
                File.WriteAllText(mounts[2].HostPath, damaged);
                new SystemFiles(paths, node).Write(context, Container("main"));
                Assert.EndsWith("ndots:5\n", File.ReadAllText(mounts[2].HostPath), StringComparison.Ordinal);
            }

            File.WriteAllText(mounts[2].HostPath, "nameserver 10.8.0.1\n");
            var locked = Container("other") with { SecurityContext = new SecurityContext { ReadOnlyRootFilesystem = true } };
            mounts = new SystemFiles(paths, node).Write(context, locked);
            Assert.Equal("nameserver 10.8.0.1\n", File.ReadAllText(mounts[2].HostPath));
            Assert.Equal([false, true, true], mounts.Select(m => m.Readonly));
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    private static SandboxDefaults Defaults { get; } = new("/logs", "/mk/node-1", ["10.96.0.10"], "cluster.local", ResolverConfig.Empty);
}
