using System.Formats.Tar;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Cluster.Images;

namespace MiniKube.Integration.Tests.Node;

public sealed class ImageImportTests(PullingNode node) : IClassFixture<PullingNode>, IDisposable
{
    private const string Library = "docker.io/library/";
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_archive_is_imported_again_only_if_one_of_its_images_was_removed()
    {
        var archive = await LocalImages.EnsureAsync(_folder.Path, default);
        Assert.False(await node.ImportAsync(archive));

        await node.CtrAsync("images", "rm", Library + "mk-web:2");

        Assert.True(await node.ImportAsync(archive));
        Assert.Contains(Library + "mk-web:2", await NamesAsync());
    }

    [Fact]
    public async Task Other_tags_of_an_image_are_removed_with_all_their_names_unless_they_are_in_use()
    {
        string[] names = ["app:old", "app:used", "app:new", "app-2:old"];
        ImageArchive.Write(_folder["app.tar"],
            [.. names.Select(n => new ImageSpec([Library + n], ["/run"], [new LayerEntry(n, TarEntryType.RegularFile, [1])]))]);
        await node.ImportAsync(_folder["app.tar"]);
        await node.CtrAsync("images", "tag", Library + "app:old", Library + "alias:1");
        await node.CtrAsync("containers", "create", Library + "app:used", "user");

        await NodeImages.RemoveOtherTagsAsync(node.Socket, Library + "app:new", default);

        var left = await NamesAsync();
        Assert.Equal(["app:used", "app:new", "app-2:old"], names.Append("alias:1").Where(n => left.Contains(Library + n)));
    }

    private async Task<string[]> NamesAsync() => (await node.CtrAsync("images", "ls", "-q")).Split('\n');
}
