using System.Diagnostics;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Hosting.Tests;

public sealed class KeyUpdateTests
{
    [Theory]
    [InlineData(30, true)]
    [InlineData(50, false)]
    public async Task A_server_closes_a_connection_with_too_many_key_updates(int updates, bool isServed)
    {
        using var late = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        using var certificate = ServerTls.SelfSigned("server");
        await using var server = await HealthServer.StartAsync(new HealthServerOptions { Port = 0, Certificate = () => certificate },
            new HealthChecks(), new MetricRegistry(), NullLoggerFactory.Instance, default);
        using var client = Process.Start(new ProcessStartInfo("openssl", ["s_client", "-brief", "-connect", server.Address.Authority])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        using var timeout = late.Token.Register(client.Kill);

        try
        {
            for (var i = 0; i < updates; i++) await UpdateKeyAsync(client, late.Token);
            await client.StandardInput.WriteAsync("GET /livez HTTP/1.0\r\n\r\n");
        }
        catch (IOException) when (!isServed)
        {
            // The client has noticed that the connection is closed.
        }

        var response = await client.StandardOutput.ReadToEndAsync(late.Token);
        Assert.Equal(isServed, response.StartsWith("HTTP/1.1 200", StringComparison.Ordinal));
    }

    /// <summary>The client takes only one command from each read, so the next one must wait.</summary>
    private static async Task UpdateKeyAsync(Process client, CancellationToken cancellationToken)
    {
        await client.StandardInput.WriteLineAsync("k");
        while (await client.StandardError.ReadLineAsync(cancellationToken) is not (null or "KEYUPDATE"))
        {
            // Skips the description of the connection.
        }
    }
}
