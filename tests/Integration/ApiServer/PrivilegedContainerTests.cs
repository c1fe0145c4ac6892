using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

[Trait("Part", "long")]
public sealed class PrivilegedContainerTests
{
    private const string Pods = "/api/v1/namespaces/default/pods";
    private const string Templates = "/api/v1/namespaces/default/podtemplates";
    private const string Merge = "application/merge-patch+json";
    private const string Plain = """ "containers": [{"name": "c", "image": "i"}] """;
    private const string Privileged = """[{"name": "p", "image": "i", "securityContext": {"privileged": true}}]""";
    private const string HostProcess = """ "hostNetwork": true, "securityContext": {"windowsOptions": {"hostProcess": true}} """;
    private const string Disallowed = "[0].securityContext.privileged: Forbidden: disallowed by cluster policy";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task TheFlagDecidesWhetherTheyAreAccepted(bool allow)
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address,
            options => options with { AllowPrivileged = allow, Admission = new() { Disabled = ["ServiceAccount"] } });
        Assert.Equal(201, (await server.SendAsync(HttpMethod.Post, Pods, Named("plain", Spec(Plain)))).Code);
        string privileged = Spec($"\"containers\": {Privileged}");

        Check($"spec.containers{Disallowed}", await server.SendAsync(HttpMethod.Post, Pods, Named("a", privileged)));
        Check($"template.spec.containers{Disallowed}",
            await server.SendAsync(HttpMethod.Post, Templates, Named("a", $"\"template\": {{{privileged}}}")));
        Check($"spec.ephemeralContainers{Disallowed}", await server.SendAsync(HttpMethod.Patch, $"{Pods}/plain/ephemeralcontainers",
            Named("plain", Spec($"\"ephemeralContainers\": {Privileged}")), Merge));
        Check("spec: Forbidden: hostProcess containers are disallowed by cluster policy",
            await server.SendAsync(HttpMethod.Post, Pods, Named("b", Spec($"{Plain}, {HostProcess}"))));

        void Check(string error, Answer answer) =>
            Assert.Equal(allow ? null : error, answer.Code < 300 ? null : $"{answer.Body["message"]}".Split(" is invalid: ")[^1]);
    }

    private static string Spec(string members) => $"\"spec\": {{{members}}}";

    private static JsonNode Named(string name, string members) => JsonNode.Parse($$"""{"metadata": {"name": "{{name}}"}, {{members}} }""")!;
}
