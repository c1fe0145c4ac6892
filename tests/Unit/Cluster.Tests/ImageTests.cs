using System.Diagnostics;
using System.Formats.Tar;
using System.Runtime.InteropServices;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Cluster.Addons;
using MiniKube.Machinery.Cluster.Images;

namespace MiniKube.Cluster.Tests;

public sealed class ImageTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-images-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(0, false)]
    [InlineData(3000, false)]
    [InlineData(3000, true)]
    public void A_damaged_archive_is_written_again(int keptBytes, bool keepsLength)
    {
        LayerEntry[] files = [new("run", TarEntryType.RegularFile, [.. Enumerable.Repeat((byte)1, 5000)])];
        var addons = new ProgramImage("docker.io/library/mk-addons:1", "/dotnet", files);
        foreach (var ensure in (Func<string>[])[() => LocalImages.Ensure(_folder, files), () => addons.EnsureArchive(_folder)])
        {
            var (file, intact) = (ensure(), File.ReadAllBytes(ensure()));
            Assert.True(ImageArchive.IsIntact(file));
            File.WriteAllBytes(file, [.. intact[..keptBytes], .. new byte[keepsLength ? intact.Length - keptBytes : 0]]);
            Assert.Equal(intact, File.ReadAllBytes(ensure()));
        }
    }

    [Fact]
    public void Pause_is_a_program_that_waits_until_it_is_killed()
    {
        var file = Path.Combine(_folder, "pause");
        File.WriteAllBytes(file, PauseImage.Executable(RuntimeInformation.ProcessArchitecture));
        File.SetUnixFileMode(file, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var process = Process.Start(file)!;
        Assert.False(process.WaitForExit(200));
        process.Kill();
        process.WaitForExit();
        Assert.Equal(137, process.ExitCode);
    }

    [Fact]
    public void Archive_has_a_manifest_whose_files_are_there_and_is_reproducible()
    {
        ImageSpec[] images = [new(["docker.io/library/x:1"], ["/x"], [new LayerEntry("x", TarEntryType.RegularFile, [1, 2, 3])])];
        var (first, second) = (Path.Combine(_folder, "1.tar"), Path.Combine(_folder, "2.tar"));
        ImageArchive.Write(first, images);
        ImageArchive.Write(second, images);
        Assert.Equal(File.ReadAllBytes(first), File.ReadAllBytes(second));

        var files = new Dictionary<string, byte[]>();
        using (var tar = new TarReader(File.OpenRead(first)))
        {
            while (tar.GetNextEntry(copyData: true) is { } entry)
            {
                using var content = new MemoryStream();
                entry.DataStream?.CopyTo(content);
                files[entry.Name] = content.ToArray();
            }
        }

        var manifest = JsonNode.Parse(files["manifest.json"])![0]!;
        Assert.Equal("docker.io/library/x:1", (string)manifest["RepoTags"]![0]!);
        Assert.Contains((string)manifest["Config"]!, files.Keys);
        Assert.Contains((string)manifest["Layers"]![0]!, files.Keys);
    }
}
