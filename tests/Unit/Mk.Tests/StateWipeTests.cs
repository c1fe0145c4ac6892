using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Mk.Tests;

public sealed class StateWipeTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-wipe-").FullName);
    private readonly StringWriter _output = new();

    public void Dispose()
    {
        _output.Dispose();
        Directory.Delete(_paths.Root, recursive: true);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("\n", false)]
    [InlineData("no\n", false)]
    [InlineData("y\n", true)]
    [InlineData(null, true)]
    public async Task It_lists_what_it_deletes_and_asks_if_there_is_a_terminal(string? typed, bool isDeleted)
    {
        string[] files = [Write("volumes/m1/pvc-1/diary"), Write("backups/a.db"), Write("pki/recovery.key")];
        var own = Write("notes.txt");

        var refusal = await Record.ExceptionAsync(() => WipeAsync(typed));

        Assert.Equal(isDeleted ? null : typeof(CommandException), refusal?.GetType());
        Assert.Matches("(?s)persistent volume .*pvc-1.*1 backup .*recovery key", _output.ToString());
        Assert.All(files, file => Assert.Equal(!isDeleted, File.Exists(file)));
        Assert.True(File.Exists(own));
    }

    [Fact]
    public async Task A_folder_that_only_has_such_names_is_refused()
    {
        string[] files = [Write("volumes/photos/summer/1.jpg"), Write("backups/a.db")];

        await Assert.ThrowsAsync<ClusterException>(() => WipeAsync(null));
        Assert.All(files, file => Assert.True(File.Exists(file)));
    }

    private async Task WipeAsync(string? typed)
    {
        using var terminal = typed is null ? null : new StringReader(typed);
        var time = TimeProvider.System;
        await new StateWipe(MkKinds.Table, _paths, new Progress(_output, time), time) { Terminal = terminal, Error = _output }
            .RunAsync(TimeSpan.Zero, CancellationToken.None);
    }

    private string Write(string name)
    {
        var file = new FileInfo(Path.Combine(_paths.Root, name));
        file.Directory!.Create();
        File.WriteAllText(file.FullName, name);
        return file.FullName;
    }
}
