using MiniKube.Testing;

namespace Databases.Tests;

/// <summary>What a user does. It says nothing about faults, or about what the operator should write.</summary>
internal static class Scenario
{
    public static async Task RunAsync(TestCluster cluster, CancellationToken cancellationToken)
    {
        await SetVersionAsync(cluster, "orders", "16", cancellationToken);
        await SetVersionAsync(cluster, "billing", "16", cancellationToken);
        await SetVersionAsync(cluster, "orders", "17", cancellationToken);
        await cluster.DeleteAsync("database/billing", cancellationToken: cancellationToken);
    }

    private static async Task SetVersionAsync(TestCluster cluster, string name, string version, CancellationToken cancellationToken)
    {
        await cluster.ApplyAsync($"""
            apiVersion: example.com/v1
            kind: Database
            metadata:
              name: {name}
            spec:
              version: "{version}"
            """, cancellationToken: cancellationToken);
        await cluster.WaitForAsync($"database/{name}", database => (string?)database["status"]?["version"] == version,
            cancellationToken: cancellationToken);
    }
}
