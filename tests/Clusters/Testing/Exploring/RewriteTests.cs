using System.Text.Json;
using k8s;
using k8s.Models;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Tests.Exploring;

/// <summary>Which values the host reports as replaced within a run. Each test writes one field of an object of its own.</summary>
public sealed class RewriteTests(BareCluster shared) : IClassFixture<BareCluster>
{
    private const string First = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----";
    private const string Second = "-----BEGIN CERTIFICATE-----\nBBBB\n-----END CERTIFICATE-----";

    private readonly TestCluster _cluster = shared.Cluster;
    private readonly string _name = $"n{Guid.NewGuid():N}";

    [Theory]
    [InlineData("host", true, "192.0.2.1", "192.0.2.2")]
    [InlineData("host", true, "2001:db8::1", "2001:db8::2")]
    [InlineData("host", true, "pending", "192.0.2.1", "192.0.2.2")]
    [InlineData("password", false, "hunter2", "hunter3")]
    public async Task A_value_that_is_replaced_is_reported_with_its_first_and_last_form(string key, bool isMasked, params string[] values)
    {
        var rewrites = await WriteAsync("ConfigMap", key, values);

        Assert.Equal([new Rewrite($"data.{key}", isMasked, values[^2], values[^1])], rewrites);
    }

    [Theory]
    [InlineData("hosts", "192.0.2.1", "192.0.2.2,192.0.2.1")]
    [InlineData("host", "192.0.2.1", "192.0.2.2", "192.0.2.1")]
    [InlineData("seen", "2027-01-05T10:00:00Z", "2027-01-05T10:00:09Z")]
    [InlineData("lastSyncTime", "Tue, 05 Jan 10:00:00", "Tue, 05 Jan 10:00:09")]
    [InlineData("seen", "1799143200.123456", "1799143209.654321")]
    [InlineData("leader", "7c9e6679-7425-40de-944b-e07fc1f90ae7", "16fd2706-8baf-433b-82eb-8c7fada847da")]
    public async Task A_list_that_grows_a_value_that_returns_a_time_and_an_identity_are_not(string key, params string[] values) =>
        Assert.Empty(await WriteAsync("ConfigMap", key, values));

    [Theory]
    [InlineData("Secret", false, "hunter2", "hunter3")]
    [InlineData("Secret", true, "7c9e6679-7425-40de-944b-e07fc1f90ae7", "16fd2706-8baf-433b-82eb-8c7fada847da")]
    [InlineData("Secret", false, "hunter2", "16fd2706-8baf-433b-82eb-8c7fada847da")]
    [InlineData("ConfigMap", true, First, Second)]
    public async Task A_secret_or_a_certificate_is_reported_without_its_values(string kind, bool isMasked, params string[] values) =>
        Assert.Equal([new Rewrite("data.key", isMasked, null, null)], await WriteAsync(kind, "key", values));

    [Fact]
    public async Task The_certificate_that_the_operator_makes_at_its_start_is_its_own() =>
        Assert.Empty(await WriteAsync("Secret", "key", [First, Second], scenarioStart: long.MaxValue));

    [Fact]
    public async Task A_password_that_is_emptied_is_reported() =>
        Assert.Equal([new Rewrite("data.key", false, null, null, IsRemoved: true)], await WriteAsync("Secret", "key", ["hunter2", ""]));

    [Fact]
    public async Task A_rule_ignores_a_value() =>
        Assert.Empty(await WriteAsync("Secret", "key", ["hunter2", "hunter3"], ignore: "secrets:data.key"));

    [Fact]
    public async Task A_node_port_that_the_operator_replaces_is_reported_and_one_that_the_user_replaces_is_not()
    {
        using var client = (await _cluster.CreateUserAsync(_name, ["system:masters"])).Client();
        await _cluster.ApplyAsync($"{{apiVersion: v1, kind: Service, metadata: {{name: {_name}}}, spec: {Spec(30001)}}}");
        await _cluster.PatchAsync($"service/{_name}", $"{{\"spec\": {Spec(30002)}}}");

        await client.CoreV1.PatchNamespacedServiceAsync(Merge($"{{\"spec\": {Spec(30003)}}}"), _name, "default");

        Assert.Equal([new Rewrite("spec.ports[].nodePort", true, "30002", "30003")], await ReadAsync(0, []));

        static string Spec(int port) => $$"""{"type": "NodePort", "ports": [{"port": 80, "nodePort": {{port}}}]}""";
    }

    private static V1Patch Merge(string json) => new(json, V1Patch.PatchType.MergePatch);

    private async Task<IReadOnlyList<Rewrite>> WriteAsync(string kind, string key, string[] values, long scenarioStart = 0,
        string? ignore = null)
    {
        using var client = (await _cluster.CreateUserAsync(_name, ["system:masters"])).Client();
        await _cluster.ApplyAsync($"{{apiVersion: v1, kind: {kind}, metadata: {{name: {_name}}}}}");
        foreach (var data in values.Select(value => $"{{\"{key}\": {JsonSerializer.Serialize(value)}}}"))
        {
            if (kind == "Secret") await client.CoreV1.PatchNamespacedSecretAsync(Merge($"{{\"stringData\": {data}}}"), _name, "default");
            else await client.CoreV1.PatchNamespacedConfigMapAsync(Merge($"{{\"data\": {data}}}"), _name, "default");
        }

        return await ReadAsync(scenarioStart, ignore is null ? [] : [ignore]);
    }

    private async Task<IReadOnlyList<Rewrite>> ReadAsync(long scenarioStart, string[] ignore)
    {
        var objects = await new Observer(_cluster.Api, ignore).ObjectsAsync([], _name, scenarioStart, default);
        return objects.Single(item => item.Name == _name).Rewrites ?? [];
    }
}
