using System.Formats.Tar;
using System.Text;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Images;
using MiniKube.Fakes;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Mk.Tests;

public sealed class ImageSourceTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-images-").FullName;
    private readonly ImageSources _sources;

    public ImageSourceTests() =>
        _sources = new ImageSources(() => File.OpenRead(Saved("piped:1"))) { Engines = [$"{_folder}/docker", $"{_folder}/podman"] };

    public void Dispose()
    {
        _sources.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData("app", "docker.io/library/app:latest")]
    [InlineData("team/app:1", "docker.io/team/app:1")]
    [InlineData("index.docker.io/app:1", "docker.io/library/app:1")]
    [InlineData("localhost/app", "localhost/app:latest")]
    [InlineData("registry:5000/app", "registry:5000/app:latest")]
    [InlineData("example.com/a/b@sha256:ab", "example.com/a/b@sha256:ab")]
    public void Names_are_completed_as_a_node_does(string name, string full) => Assert.Equal(full, ArchiveContents.FullName(name));

    [Fact]
    public async Task Standard_input_is_read() =>
        Assert.Equal(["docker.io/library/piped:1"], (await _sources.PrepareAsync("-", null, default)).FullNames);

    [Theory]
    [InlineData("gzip")]
    [InlineData("zstd")]
    [InlineData("bzip2")]
    public async Task A_compressed_archive_is_unpacked_and_a_truncated_one_refused(string compression)
    {
        var (plain, packed) = (Saved("app:1"), $"{_folder}/packed");
        if (compression == "zstd")
        {
            File.WriteAllBytes(packed, Zstd.Compress(File.ReadAllBytes(plain)));
        }
        else
        {
            (await Tool.RunAsync("sh", ["-c", $"busybox {compression} -c <{plain} >{packed}"])).Require();
        }

        Assert.Equal(File.ReadAllBytes(plain), File.ReadAllBytes((await _sources.PrepareAsync(packed, null, default)).File));
        File.WriteAllBytes(packed, File.ReadAllBytes(packed)[..200]);
        await AssertRefusedAsync(packed, "is not an image archive");
    }

    [Theory]
    [InlineData("""{"io.containerd.image.name": "example.com/app:1", "org.opencontainers.image.ref.name": "1"}""", "example.com/app:1")]
    [InlineData("""{"org.opencontainers.image.ref.name": "app:1"}""", "docker.io/library/app:1")]
    public async Task An_OCI_archive_names_its_images_in_annotations(string annotations, string name) =>
        Assert.Equal([name], (await _sources.PrepareAsync(Oci(annotations), null, default)).FullNames);

    [Theory]
    [InlineData("null")]
    [InlineData("""{"org.opencontainers.image.ref.name": "latest"}""")]
    public async Task An_image_without_a_name_needs_one(string annotations)
    {
        await AssertRefusedAsync(Oci(annotations), "has no name; give it one with --name");
        Assert.Equal(["docker.io/library/app:2"], (await _sources.PrepareAsync(Oci(annotations), "app:2", default)).FullNames);
    }

    [Fact]
    public async Task Podman_is_asked_if_Docker_lacks_the_image_which_then_keeps_the_name_that_was_typed()
    {
        await InstallAsync("docker", "echo no such image >&2; exit 1");
        await InstallAsync("podman", $"""[ "$1 $2 $4" = "save --output app:latest" ] && cp {Saved("localhost/app:latest")} "$3" """);

        Assert.Equal(["localhost/app:latest", "docker.io/library/app:latest"],
            (await _sources.PrepareAsync("app", null, default)).FullNames);
        await AssertRefusedAsync("other:1", "there is no file or local image \"other:1\"\n  docker: no such image\n  podman:");
    }

    [Theory]
    [InlineData("readme", "text", "neither manifest.json nor index.json")]
    [InlineData("manifest.json", "null", "neither manifest.json nor index.json")]
    [InlineData("manifest.json", "{", "its list of images cannot be read")]
    [InlineData("manifest.json", """{"name": "a web app"}""", "its list of images cannot be read")]
    [InlineData("manifest.json", "[]", "contains no images")]
    public Task Another_tar_file_is_refused(string name, string text, string reason) => AssertRefusedAsync(Tar((name, text)), reason);

    [Fact]
    public async Task Other_mistakes_are_named()
    {
        File.WriteAllText($"{_folder}/empty", "");
        File.WriteAllText($"{_folder}/text", new string('x', 5000));
        await AssertRefusedAsync($"{_folder}/empty", "it is empty");
        await AssertRefusedAsync($"{_folder}/text", "it is not a complete tar file");
        await AssertRefusedAsync(_folder, "is a folder");
        await AssertRefusedAsync("missing.tar", "neither an existing file nor the name of an image");
        await AssertRefusedAsync("--all", "neither an existing file nor the name of an image");
        await AssertRefusedAsync("app:1", "docker: not installed\n  podman: not installed");
        await AssertRefusedAsync(Saved("a:1"), "\"My App\" is not a valid image name", alias: "My App");
        await AssertRefusedAsync(Saved("a:1", "b:1"), "has 2 images, but --name is for one", alias: "c:1");
    }

    private async Task AssertRefusedAsync(string source, string reason, string? alias = null) => Assert.Contains(reason,
        (await Assert.ThrowsAsync<CommandException>(() => _sources.PrepareAsync(source, alias, default))).Message,
        StringComparison.Ordinal);

    /// <summary>Another process writes the script. A file that this one has open while a test starts a program cannot be run.</summary>
    private async Task InstallAsync(string engine, string script) =>
        (await Tool.RunAsync("sh", ["-c", "cat >$0 && chmod +x $0", $"{_folder}/{engine}"], $"#!/bin/sh\n{script}\n")).Require();

    private string Saved(params string[] names)
    {
        var file = $"{_folder}/{Guid.NewGuid():N}.tar";
        ImageArchive.Write(file, [.. names.Select(n => new ImageSpec([n], [n], [new LayerEntry("run", TarEntryType.RegularFile, [1])]))]);
        return file;
    }

    private string Oci(string annotations) =>
        Tar(("./oci-layout", "{}"), ("./index.json", $$"""{"manifests": [{"digest": "sha256:ab", "annotations": {{annotations}}}]}"""));

    private string Tar(params (string Name, string Text)[] files)
    {
        var file = $"{_folder}/{Guid.NewGuid():N}.tar";
        using var archive = new TarWriter(File.Create(file));
        foreach (var (name, text) in files)
            archive.WriteEntry(
                new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(Encoding.UTF8.GetBytes(text)) });
        return file;
    }
}
