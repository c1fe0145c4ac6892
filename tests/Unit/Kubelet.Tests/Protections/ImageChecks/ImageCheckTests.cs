namespace MiniKube.Kubelet.Tests.Protections.ImageChecks;

public sealed class ImageCheckTests : IDisposable
{
    private const string Irregular = "must be a regular file";
    private const string Indirect = "does not lead directly to its target";

    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;
    private readonly FakeImageContents _contents = new();
    private readonly ImageCheck _files;

    public ImageCheckTests() => _files = new ImageCheck(_contents, new KubeletPaths(_folder, _folder));

    public void Dispose() => VolumeFolders.Remove(_folder);

    [Theory]
    [InlineData("true")]
    [InlineData("mkdir etc; touch etc/passwd; truncate -s 4M etc/group")]
    [InlineData("mkdir etc store; touch store/a; ln -s ../store/a etc/passwd; ln -s /dev/zero etc/group")]
    [InlineData("mkdir -p usr/etc; touch usr/etc/group; ln -s usr/etc/ etc")]
    public async Task An_ordinary_image_is_checked_once(string script)
    {
        _contents.Script = script;
        Assert.Null(await _files.ProblemAsync("a", "image", default));
        Assert.Null(await _files.ProblemAsync("b", "image", default));
        Assert.Equal(["mount", "release"], _contents.Calls);
    }

    [Theory]
    [InlineData("mkdir etc; truncate -s 5M etc/group", Irregular)]
    [InlineData("mkdir etc; mkfifo etc/passwd", Irregular)]
    [InlineData("mkdir x; mkfifo f; ln -s /x etc; ln -s ../../../g x/group; ln -s /f g", Irregular)]
    [InlineData("mkdir etc; ln -s group etc/group", Indirect)]
    [InlineData("mkdir etc; ln -s /x/../y etc/group", Indirect)]
    [InlineData("mkdir etc; ln -s /y x; ln -s /x/f etc/group", Indirect)]
    [InlineData(@"mkdir etc; mkfifo $'\377'; ln -s /$'\377' etc/group", Indirect)]
    [InlineData("echo {} >spec.dump", "checkpoints")]
    [InlineData("ln -s /missing spec.dump", "checkpoints")]
    public async Task An_image_that_containerd_cannot_read_safely_is_refused(string script, string problem)
    {
        _contents.Script = script;
        Assert.Contains(problem, await _files.ProblemAsync("a", "image", default), StringComparison.Ordinal);
        Assert.Equal(["mount", "release"], _contents.Calls);
    }

    [Fact]
    public async Task An_image_that_cannot_be_mounted_is_refused_unless_the_runtime_cannot_mount_any()
    {
        _contents.Failure = new VolumeException("too large");
        Assert.NotNull(await _files.ProblemAsync("a", "image", default));
        _contents.Failure = new VolumeException("another runtime", new NotSupportedException());
        Assert.Null(await _files.ProblemAsync("a", "image", default));
    }
}
