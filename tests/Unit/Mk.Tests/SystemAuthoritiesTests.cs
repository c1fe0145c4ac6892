using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Health;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Mk.Tests;

/// <summary>When a program reads the machine's certificate authorities, and when it trusts them.</summary>
public sealed class SystemAuthoritiesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-authorities-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    /// <param name="system">The machine's authorities. A program that opens the FIFO never ends.</param>
    [Theory]
    [InlineData("right.crt", "fifo", "kind: Served")]
    [InlineData("", "right.crt", "kind: Served")]
    [InlineData("wrong.crt", "right.crt", "Unable to connect to the server: The remote certificate")]
    public async Task They_are_used_only_if_no_authority_is_given(string given, string system, string expected)
    {
        using var right = CertificateAuthority.LoadOrCreate($"{_folder}/right.crt", $"{_folder}/right.key", "right");
        using var wrong = CertificateAuthority.LoadOrCreate($"{_folder}/wrong.crt", $"{_folder}/wrong.key", "wrong");
        right.Issue(new() { CommonName = "user", Usage = CertificateUsage.Client }).Save($"{_folder}/user.crt", $"{_folder}/user.key");
        using var served =
            right.Issue(new() { CommonName = "server", IpAddresses = [IPAddress.Loopback], Usage = CertificateUsage.Server }).ToX509();
        await using var server = await HealthServer.StartAsync(new() { Port = 0, Certificate = () => served, ClientTrust = () => [] },
            http => http.Response.WriteAsync("kind: Served", http.RequestAborted), NullLoggerFactory.Instance, CancellationToken.None);
        var authority = given.Length == 0 ? "" : $", certificate-authority: {given}";
        await File.WriteAllTextAsync($"{_folder}/config", $$"""
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u} }]
            clusters: [{name: c, cluster: {server: "https://127.0.0.1:{{server.Address.Port}}"{{authority}} } }]
            users: [{name: u, user: {client-certificate: user.crt, client-key: user.key} }]
            """);

        Assert.Contains(expected, await RunAsync(system), StringComparison.Ordinal);
    }

    private async Task<string> RunAsync(string system)
    {
        var script = "mkfifo fifo && timeout -s KILL 120 \"$0\" get --raw / --kubeconfig config 2>&1";
        using var process = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", script, Path.Combine(AppContext.BaseDirectory, "mk")])
        {
            WorkingDirectory = _folder,
            RedirectStandardOutput = true,
            Environment = { ["MK_STATE"] = _folder, ["SSL_CERT_FILE"] = $"{_folder}/{system}", ["SSL_CERT_DIR"] = "/dev/null" },
        })!;
        var text = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return text;
    }
}
