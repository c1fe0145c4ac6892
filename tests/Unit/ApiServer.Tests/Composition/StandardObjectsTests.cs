using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authentication;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.ControlPlane.ApiServer.FlowControl;

namespace MiniKube.ApiServer.Tests.Composition;

public sealed class StandardObjectsTests
{
    private readonly InMemoryObjects _objects = new();

    [Fact]
    public async Task The_published_authority_is_restored_after_an_edit_but_not_after_another_server_has_started()
    {
        const string Name = "extension-apiserver-authentication";
        var maps = _objects.Resource("", "configmaps");
        string folder = Directory.CreateTempSubdirectory().FullName;
        try
        {
            AuthenticationConfigMap first = await StartAsync("first");
            await StartAsync("second");
            await first.RunAsync(default);
            Assert.Equal("second", await PublishedAsync());

            await _objects.UpdateAsync(null, maps, "kube-system", Name, map => map.Edit()["data"]!["client-ca-file"] = "edited", default);
            await first.RunAsync(default);
            Assert.Equal("first", await PublishedAsync());
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        async Task<AuthenticationConfigMap> StartAsync(string authority)
        {
            string file = Path.Combine(folder, authority);
            await File.WriteAllTextAsync(file, authority);
            var task = new AuthenticationConfigMap(new AuthenticationOptions { ClientCaFile = file }, _objects, _objects);
            await task.RunAsync(default);
            return task;
        }

        async Task<string?> PublishedAsync() =>
            (string?)(await _objects.FindAsync(maps, "kube-system", Name, default))!.Parse()["data"]!["client-ca-file"];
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
        }, default);

        await task.RunAsync(default);

        var spec = (await _objects.FindAsync(levels, "", name, default))!.Parse()["spec"]!;
        Assert.Equal(shares, (int)spec[type]!["nominalConcurrencyShares"]!);
    }
}
