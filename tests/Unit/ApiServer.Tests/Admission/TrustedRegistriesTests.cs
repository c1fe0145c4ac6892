using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>The policy in deploy/examples/trusted-registries.yaml.</summary>
public sealed class TrustedRegistriesTests
{
    private const string Trusted = "docker.io/library/busybox:1.35";
    private const string Other = "registry.k8s.io.example.com/busybox:1.35";
    private const string Container = """{"containers":[{"name":"c","image":"IMAGE"}]}""";

    [Theory]
    [InlineData(Container, "")]
    [InlineData("""{"containers":[{"name":"a","image":"registry.k8s.io/pause:3.6"},{"name":"c","image":"IMAGE"}]}""", "")]
    [InlineData("""{"containers":[],"initContainers":[{"name":"c","image":"IMAGE"}]}""", "")]
    [InlineData("""{"containers":[],"ephemeralContainers":[{"name":"c","image":"IMAGE"}]}""", "ephemeralcontainers")]
    [InlineData("""{"containers":[],"volumes":[{"name":"a","emptyDir":{}},{"name":"b","image":{"reference":"IMAGE"}}]}""", "")]
    public async Task Every_image_of_a_pod_is_checked(string spec, string subresource)
    {
        foreach (var old in new[] { null, Pod(spec, "registry.k8s.io/old:1") })
        {
            await WriteAsync(Pod(spec, Trusted), old, subresource);
            var refusal = await Assert.ThrowsAsync<StatusException>(() => WriteAsync(Pod(spec, Other), old, subresource));
            Assert.Contains("must start with registry.k8s.io/ or docker.io/library/", refusal.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public Task An_older_pod_can_be_updated_if_its_spec_stays_the_same() => WriteAsync(Pod(Container, Other), Pod(Container, Other));

    [Fact]
    public Task Pods_of_the_system_are_exempt() => WriteAsync(Pod(Container, Other), null, ns: "kube-system");

    private static string Pod(string spec, string image) =>
        $$"""{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{{spec}} }""".Replace("IMAGE", image, StringComparison.Ordinal);

    private static async Task WriteAsync(string pod, string? old, string subresource = "", string ns = "shop")
    {
        var objects = new InMemoryObjects()
            .With("", "namespaces", $$"""{"metadata":{"name":"{{ns}}","labels":{"kubernetes.io/metadata.name":"{{ns}}"} } }""");
        ManifestPolicies.AddTo(objects, "trusted-registries.yaml");
        var write = Requests.Write(objects, "pods", pod, old: old, subresource: subresource, ns: ns,
            operation: old is null ? AdmissionOperation.Create : AdmissionOperation.Update);
        await ManifestPolicies.Plugin(objects).ValidateAsync(write, default);
    }
}
