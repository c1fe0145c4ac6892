using MiniKube.Testing.Connecting;

namespace MiniKube.Testing.Tests.Library;

public sealed class HostFallbackTests : IDisposable
{
    private readonly string _hosts = Directory.CreateTempSubdirectory("mk-hosts-").FullName;

    public void Dispose() => Directory.Delete(_hosts, recursive: true);

    /// <summary>Neither host works, so the error names the last that was tried. The script also lacks its execute bit.</summary>
    [Theory]
    [InlineData("#!/bin/sh\necho version GLIBC_2.34 not found >&2", "portable/mk-testing-host.dll")]
    [InlineData("#!/no/such/loader\n", "portable/mk-testing-host.dll")]
    [InlineData("#!/bin/sh\necho the disk is full >&2", "linux-x64/mk-testing-host")]
    public async Task The_portable_host_is_tried_only_if_the_system_cannot_load_the_native_one(string script, string last)
    {
        foreach (var folder in (string[])["linux-x64", "portable"]) Directory.CreateDirectory($"{_hosts}/{folder}");
        await File.WriteAllTextAsync($"{_hosts}/linux-x64/mk-testing-host", script);
        await File.WriteAllTextAsync($"{_hosts}/portable/mk-testing-host.dll", "");
        var failure = await Assert.ThrowsAsync<TestClusterException>(() => HostProcess.StartAsync($"{_hosts}/linux-x64/mk-testing-host"));
        Assert.StartsWith($"The host {_hosts}/{last} did not start.", failure.Message, StringComparison.Ordinal);
    }
}
