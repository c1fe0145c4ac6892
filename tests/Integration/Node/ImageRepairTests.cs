using System.Formats.Tar;
using System.Text;
using MiniKube.Cli.Mk.Images;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;
using static MiniKube.Integration.Tests.Node.ScriptedRegistry;

namespace MiniKube.Integration.Tests.Node;

/// <summary>Damages the files of the real containerd in the ways that a power cut does.</summary>
public sealed class ImageRepairTests(PullingNode node) : IClassFixture<PullingNode>, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    // The name and the content of a file in the lowest layer.
    private readonly string _id = $"file-{Guid.NewGuid():N}";

    private string Name => $"docker.io/library/{_id}:1";

    private byte[][] Layers => field ??= [LayerOf((_id, Encoding.ASCII.GetBytes(_id)), ("large", new byte[200_000])), NewLayer()];

    private string Root => Path.Combine(Path.GetDirectoryName(node.Socket)!, "containerd");

    private string Unpacked => Directory.GetDirectories($"{Root}/io.containerd.snapshotter.v1.overlayfs/snapshots")
        .Select(folder => $"{folder}/fs/{_id}").Single(File.Exists);

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("empty", false)]
    [InlineData("zeros", false)]
    [InlineData("no folder", false)]
    [InlineData("empty", true)]
    [InlineData("no folder", true)]
    public async Task A_damaged_layer_is_unpacked_again_although_a_container_shares_it(string damage, bool wasUsed)
    {
        await LoadAsync(Layers);
        await node.CtrAsync("containers", "create", Name, _id, "/run");
        if (wasUsed) Assert.True(await CheckAsync(Name));
        var file = Unpacked;

        if (damage == "no folder") Directory.Delete(Path.GetFullPath("../..", file), recursive: true);
        else await File.WriteAllBytesAsync(file, new byte[damage == "zeros" ? _id.Length : 0]);

        Assert.True(await CheckAsync(Name));
        Assert.Equal(_id, await File.ReadAllTextAsync(file));
    }

    [Fact]
    public async Task An_intact_layer_is_left_alone()
    {
        await LoadAsync(Layers);
        Assert.True(await CheckAsync(Name) && await CheckAsync(Name));
        Assert.Empty(Directory.GetDirectories(Path.GetFullPath("../..", Unpacked), "fs.replaced-*"));
    }

    [Fact]
    public async Task Loading_again_repairs_an_image_whose_archive_is_damaged_too()
    {
        await LoadAsync(Layers);
        await File.WriteAllBytesAsync(Unpacked, []);
        await File.WriteAllBytesAsync(Blob(Digests.Of(Layers[0])), Layers[0][..100_000]);
        var manifest = (await node.CtrAsync("images", "ls", $"name==\"{Name}\"")).Split(' ')
            .First(word => word.StartsWith("sha256:", StringComparison.Ordinal));
        await File.WriteAllBytesAsync(Blob(manifest), []);

        await LoadAsync(Layers);

        Assert.True(await CheckAsync(Name));
        Assert.Equal(_id, await File.ReadAllTextAsync(Unpacked));
    }

    [Fact]
    public async Task A_load_continues_on_a_layer_whose_folder_is_lost()
    {
        await LoadAsync(Layers[..1]);
        await node.CtrAsync("images", "tag", Name, Name + "-base");
        Directory.Delete(Path.GetFullPath("../..", Unpacked), recursive: true);

        await LoadAsync(Layers);

        await node.Names.WaitForImageAsync(Name, image => image.RepoTags.Count == 1, default);
        Assert.True(await CheckAsync(Name));
        Assert.Equal(_id, await File.ReadAllTextAsync(Unpacked));
    }

    [Fact]
    public async Task An_archive_of_the_cluster_is_imported_again_if_a_blob_is_damaged()
    {
        ImageArchive.Write(_folder["own.tar"], [new([Name], ["/run"], [new(_id, TarEntryType.RegularFile, [1])])]);
        await node.ImportAsync(_folder["own.tar"]);
        var config = Blob((await node.Names.WaitForImageAsync(Name, _ => true, default))!.Id);
        await File.WriteAllBytesAsync(config, []);

        Assert.True(await node.ImportAsync(_folder["own.tar"]));
        Assert.NotEmpty(await File.ReadAllBytesAsync(config));
    }

    [Fact]
    public async Task A_pulled_image_is_not_replaced_by_the_cluster_s_own_of_that_name()
    {
        await using var registry = await StartAsync();
        var name = registry.Publish("app", Layers);
        await node.PullAsync(name);
        ImageArchive.Write(_folder["own.tar"], [new([name], ["/run"], [])]);
        Assert.False(await node.ImportAsync(_folder["own.tar"]));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pull_repairs_the_layers_that_it_finds_damaged(bool isAnotherImage)
    {
        await using var registry = await StartAsync();
        var name = registry.Publish("app", Layers);
        await node.PullAsync(name);
        await File.WriteAllBytesAsync(Unpacked, []);
        Assert.False(await CheckAsync(name));

        await node.PullAsync(isAnotherImage ? registry.Publish("other", [Layers[0], NewLayer()]) : name);

        Assert.Equal(_id, await File.ReadAllTextAsync(Unpacked));
        Assert.True(await CheckAsync(name));
    }

    [Fact]
    public async Task A_pod_runs_although_its_program_and_pause_were_empty_when_the_kubelet_started()
    {
        await using var other = await RunningNode.StartAsync("""
              restartPolicy: Never
              containers: [{name: main, image: "busybox:1.35", imagePullPolicy: Never, command: ["true"]}]
            """, prepare: async channel =>
        {
            var disks = await new Runtime.V1.ImageService.ImageServiceClient(channel).ImageFsInfoAsync(new());
            var snapshots = disks.ImageFilesystems[0].FsId.Mountpoint + "/snapshots";
            Assert.Equal(0, (await Tool.RunAsync("find", [snapshots, "-type", "f", "-exec", "truncate", "-s0", "{}", "+"])).ExitCode);
        });
        await other.SeeAsync(status => status.Phase == "Succeeded");
    }

    [Fact]
    public async Task An_image_is_removed_with_its_last_tag_unless_the_cluster_needs_it()
    {
        using var images = new StoredImages(node.Socket, TimeProvider.System);
        await LoadAsync(Layers);
        await node.CtrAsync("images", "tag", Name, Name + "b");
        var id = (await node.Names.WaitForImageAsync(Name + "b", _ => true, default))!.Id;

        Assert.True(await images.RemoveAsync(_id + ":1", default));
        Assert.Contains(await images.ListAsync(default), image => image.Name == Name + "b" && image.Id == id);
        Assert.True(await images.RemoveAsync(_id + ":1b", default));

        Assert.DoesNotContain(await images.ListAsync(default), image => image.Id == id);
        Assert.False(await images.RemoveAsync(_id + ":1", default));
        await Assert.ThrowsAsync<ClusterException>(() => images.RemoveAsync(PauseImage.Name, default));
    }

    private string Blob(string digest) => $"{Root}/io.containerd.content.v1.content/blobs/{digest.Replace(':', '/')}";

    /// <summary>As a kubelet that has just started does.</summary>
    private async Task<bool> CheckAsync(string name)
    {
        var repair = node.NewRepair();
        await repair.StartAsync(isIdle: false, default);
        return await repair.EnsureIntactAsync((await node.Names.WaitForImageAsync(name, _ => true, default))!, default);
    }

    private async Task LoadAsync(byte[][] layers)
    {
        var ids = string.Join(',', layers.Select(layer => $"\"{Digests.Of(layer)}\""));
        var platform = $"\"os\":\"linux\",\"architecture\":\"{MiniKube.Node.Kubelet.Registration.MachineFacts.ThisArchitecture}\"";
        await File.WriteAllBytesAsync(_folder["app.tar"], LayerOf(
        [
            .. layers.Select(layer => (Digests.Of(layer), layer)),
            ("config", Encoding.UTF8.GetBytes($$$"""{{{{platform}}},"rootfs":{"type":"layers","diff_ids":[{{{ids}}}]}}""")),
            ("manifest.json", Encoding.UTF8.GetBytes($$"""[{"Config":"config","RepoTags":["{{Name}}"],"Layers":[{{ids}}]}]""")),
        ]));
        await NodeImages.LoadAsync(node.Socket, _folder["app.tar"], null, new Dictionary<string, string> { [Name] = Name }, default);
    }
}
