using System.Security.Cryptography;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class StandardObjectsTests : IDisposable
{
    private const string MapName = "extension-apiserver-authentication";

    private readonly InMemoryObjects _objects = new();
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task The_published_authority_is_restored_after_an_edit_but_not_after_another_server_has_started()
    {
        var (first, firstPem) = await StartAsync("first");
        var (_, secondPem) = await StartAsync("second");
        await first.RunAsync(default);
        Assert.Equal(secondPem, await PublishedAsync());

        await _objects.UpdateAsync(null, _objects.Resource("", "configmaps"), "kube-system", MapName,
            map => map.Edit()["data"]!["client-ca-file"] = "edited", default);
        await first.RunAsync(default);
        Assert.Equal(firstPem, await PublishedAsync());
    }

    [Fact]
    public async Task A_file_without_a_certificate_is_not_published()
    {
        var (task, pem) = await StartAsync("ca");
        await File.WriteAllTextAsync(Path.Combine(_folder, "ca"), "");

        await Assert.ThrowsAsync<CryptographicException>(() => task.RunAsync(default));

        Assert.Equal(pem, await PublishedAsync());
    }

    [Theory]
    [InlineData("workload-low", "limited", "true", 100)]
    [InlineData("workload-low", "limited", "false", 7)]
    [InlineData("exempt", "exempt", "true", 7)]
    public async Task A_suggested_priority_level_is_restored_unless_its_annotation_forbids_it(string name, string type, string autoUpdate,
        int shares)
    {
        var levels = _objects.Resource(FlowConfiguration.Group, "prioritylevelconfigurations");
        var task = new FlowBootstrap(_objects, _objects);
        await task.RunAsync(default);
        await _objects.UpdateAsync(null, levels, "", name, level =>
        {
            level.Edit()["metadata"]!["annotations"]!["apf.kubernetes.io/autoupdate-spec"] = autoUpdate;
            level.Edit()["spec"]![type]!["nominalConcurrencyShares"] = 7;
            level.Metadata.Generation = 2;
        }, default);

        await task.RunAsync(default);

        var stored = (await _objects.FindAsync(levels, "", name, default))!.Parse();
        Assert.Equal(shares, (int)stored["spec"]![type]!["nominalConcurrencyShares"]!);
        Assert.Equal(shares == 7 ? 2 : 3, (int)stored["metadata"]!["generation"]!);
    }

    private async Task<(AuthenticationConfigMap Task, string Pem)> StartAsync(string name)
    {
        using var authority = CertificateAuthority.Create(name);
        var (file, pem) = (Path.Combine(_folder, name), authority.Certificate.ExportCertificatePem() + "\n");
        await File.WriteAllTextAsync(file, pem);
        var task = new AuthenticationConfigMap(new AuthenticationOptions { ClientCaFile = file }, _objects, _objects);
        await task.RunAsync(default);
        return (task, pem);
    }

    private async Task<string?> PublishedAsync()
    {
        var map = await _objects.FindAsync(_objects.Resource("", "configmaps"), "kube-system", MapName, default);
        return (string?)map!.Parse()["data"]!["client-ca-file"];
    }
}
