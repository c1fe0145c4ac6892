using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Images;

namespace MiniKube.Cluster.Tests;

public sealed class AddonTests
{
    private static readonly ProgramImage Image = new("docker.io/library/mk-addons:1", "/usr/lib/dotnet", []);

    public static TheoryData<Addon> Addons => [.. Addon.All];

    [Fact]
    public void The_policy_for_mirror_pods_is_installed() => Assert.Contains(
        AddonManifest.Names.SelectMany(name => AddonManifest.Read(name, Image, "/volumes")),
        obj => (string?)obj["metadata"]!["name"] == "mk-mirror-pods");

    [Theory]
    [MemberData(nameof(Addons))]
    public void Manifest_runs_the_program_of_the_image_with_the_runtime_of_the_node(Addon addon)
    {
        var objects = AddonManifest.Read(addon.Name, Image, "/volumes");
        Assert.All(objects, o => Assert.NotNull(o["metadata"]?["name"]));
        var pods = objects.Select(o => (o["spec"] ?? o)["template"]?["spec"]).OfType<JsonObject>().ToList();
        Assert.NotEmpty(pods);
        Assert.All(pods, pod =>
        {
            Assert.Equal(Image.Name, (string?)pod["containers"]![0]!["image"]);
            Assert.Equal(addon.Program, (string?)(pod["containers"]![0]!["command"] ?? pod["containers"]![0]!["args"])![0]);
            Assert.Contains(pod["volumes"]!.AsArray(), v => (string?)v!["hostPath"]?["path"] == Image.DotnetRoot);
        });
    }

    [Theory]
    [InlineData(true, "LoadBalancer")]
    [InlineData(false, "HostPort")]
    public void The_gateway_is_installed_without_pods_or_an_address(bool hasLoadBalancers, string exposure)
    {
        var objects = AddonManifest.Read("gateway", Image, "/volumes", hasLoadBalancers: hasLoadBalancers);
        Assert.DoesNotContain(objects, o => (string?)o["kind"] is "Deployment" or "DaemonSet" or "Service");
        var template = Assert.Single(objects, o => (string?)o["kind"] == "PodTemplate");
        Assert.Equal(exposure, (string?)template["metadata"]!["annotations"]!["gateway.mk.dev/exposure"]);
    }

    [Fact]
    public void The_account_of_the_gateway_which_every_node_has_cannot_read_all_Secrets() => Assert.DoesNotContain(
        AddonManifest.Read("gateway", Image, "/volumes").SelectMany(o => o["rules"]?.AsArray() ?? [])
            .SelectMany(rule => rule!["resources"]!.AsArray()), resource => (string?)resource is "secrets" or "*");

    [Fact]
    public void Program_consists_of_all_assemblies_that_it_refers_to()
    {
        var files = ProgramFiles.Of("MiniKube.Cluster.Tests", AppContext.BaseDirectory);
        Assert.Contains("MiniKube.Machinery.Cluster.dll", files);
        Assert.Contains("YamlDotNet.dll", files);
        Assert.DoesNotContain("System.Runtime.dll", files);
    }

    [Fact]
    public void Libraries_are_read_from_the_output_of_ldd() => Assert.Equal(["/lib/x86_64-linux-gnu/libc.so.6", "/lib64/ld-linux-x86-64.so.2"],
        SystemLibraries.Parse("""
            /usr/share/dotnet/libcoreclr.so:
            	linux-vdso.so.1 (0x00007f244b34b000)
            	libc.so.6 => /lib/x86_64-linux-gnu/libc.so.6 (0x00007f244b141000)
            	liblttng-ust.so.1 => not found
            	/lib64/ld-linux-x86-64.so.2 (0x00007f244b34d000)
            """));
}
