using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Node.Kubelet.Volumes.State;
using MiniKube.Node.Kubelet.Volumes.Types.Local;

namespace MiniKube.Kubelet.Tests.Volumes;

/// <summary>What containers may write into their volumes to harm the node.</summary>
public sealed class HostileVolumeTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-kubelet-test-").FullName;

    public void Dispose() => FolderRemoval.Remove(_folder);

    [Fact]
    public void A_path_follows_links_that_stay_inside()
    {
        Make("..data_1/k", "v");
        Link("k", "..data_1/k");
        Link("..data_1/up", "../k");
        Assert.Equal("v", Read("k"));
        Assert.Equal("v", Read("..data_1/up"));
        Assert.Equal("v", Read("./..data_1//up"));
    }

    [Theory]
    [InlineData("out/passwd")]
    [InlineData("up/x")]
    [InlineData("../x")]
    [InlineData("/etc/passwd")]
    [InlineData("self")]
    [InlineData("file/x")]
    [InlineData("..\0/..\0/etc")]
    public void A_path_that_leads_out_or_nowhere_is_refused(string path)
    {
        Make("file", "");
        Link("out", "/etc");
        Link("up", "../..");
        Link("self", "self");
        using var root = Inode.At(_folder);
        Assert.Throws<IOException>(() => InnerPath.Open(root, path, root.Mode).Dispose());
    }

    [Fact]
    public void What_was_opened_stays_what_it_was_when_its_name_is_given_to_a_link()
    {
        Make("x/secret", "of the volume");
        using var root = Inode.At(_folder);
        using var opened = InnerPath.Open(root, "x");
        Directory.Move(Path.Combine(_folder, "x"), Path.Combine(_folder, "away"));
        Link("x", "/etc");
        Assert.Equal(["secret"], Directory.GetFiles(opened.Path).Select(Path.GetFileName));
    }

    [Fact]
    public void Missing_folders_are_made_with_the_mode_of_the_volume()
    {
        const UnixFileMode mode = (UnixFileMode)0b010_111_111_000;
        File.SetUnixFileMode(_folder, mode);
        using var root = Inode.At(_folder);
        InnerPath.Open(root, "new/one", root.Mode).Dispose();
        Assert.Equal((mode, mode),
            (File.GetUnixFileMode(Path.Combine(_folder, "new")), File.GetUnixFileMode(Path.Combine(_folder, "new/one"))));
    }

    [Theory]
    [InlineData("1Ki", true, true, false)]
    [InlineData("1Ki", true, false, true)]
    [InlineData("1Gi", true, true, true)]
    [InlineData("1Ki", false, true, true)]
    public async Task While_the_disk_is_scarce_a_provisioned_folder_that_holds_more_than_its_claim_requests_is_full(
        string size, bool isProvisioned, bool isScarce, bool ok)
    {
        File.WriteAllBytes(Path.Combine(_folder, "data"), new byte[64 * 1024]);
        var volume = new PersistentVolume
        {
            Metadata = new ObjectMeta
            {
                Name = "pv",
                Annotations = isProvisioned ? new Dictionary<string, string> { [VolumeAnnotations.ProvisionedBy] = "mk.dev/local" } : null,
            },
            Spec = new PersistentVolumeSpec
            {
                Local = new LocalVolumeSource { Path = _folder },
                Capacity = new Dictionary<string, Quantity> { ["storage"] = new(size) },
            },
        };
        var context = new VolumeContext(Samples.Pod(), new ResolvedVolume(new Volume { Name = "v" }, volume),
            new PodFacts([], [], new Dictionary<string, Quantity>()));
        var records = new VolumeRecords(new KubeletPaths(_folder + "/kubelet", _folder + "/logs"), NullLogger.Instance);
        var lifecycle = new VolumeLifecycle([new LocalType(_ => isScarce)], records, new(new(false), records, TimeProvider.System));
        for (var attempt = 0; attempt < 2; attempt++)
        {
            if (ok) Assert.Equal(_folder, (await lifecycle.SetUpAsync(context, default)).HostPath);
            else await Assert.ThrowsAsync<VolumeException>(() => lifecycle.SetUpAsync(context, default));
        }
    }

    [Theory]
    [InlineData(null, null, null, false)]
    [InlineData("ns", "claim", null, false)]
    [InlineData("ns", "claim", "1", true)]
    [InlineData("ns", "claim", "2", false)]
    [InlineData("other", "claim", null, false)]
    [InlineData("ns", "other", null, false)]
    public void A_claim_gets_no_volume_that_is_not_bound_to_it(string? ns, string? name, string? uid, bool ok)
    {
        var claim = new PersistentVolumeClaim { Metadata = new ObjectMeta { Namespace = "ns", Name = "claim", Uid = "1" } };
        var owner = name is null ? null : new ObjectReference { Namespace = ns, Name = name, Uid = uid };
        var volume = new PersistentVolume { Spec = new PersistentVolumeSpec { ClaimRef = owner } };
        Assert.Equal(ok, Record.Exception(() => ClaimResolver.CheckVolume(volume, claim)) is null);
    }

    [Fact]
    public void A_volume_is_removed_whatever_its_names_and_depth()
    {
        var volume = Path.Combine(_folder, "volume");
        Make("kept/file", "host");
        Directory.CreateDirectory(volume);
        Directory.CreateSymbolicLink(Path.Combine(volume, "link"), Path.Combine(_folder, "kept"));
        // A name that is not text, and folders deeper than the longest path.
        var name = new string('d', 200);
        Shell($"cd {volume}; touch \"$(printf 'a\\377')\"; for i in $(seq 30); do mkdir {name}; cd -P {name}; done; touch file");
        FolderRemoval.Remove(volume);
        Assert.False(Path.Exists(volume));
        Assert.Equal("host", File.ReadAllText(Path.Combine(_folder, "kept/file")));
    }

    [Fact]
    public void A_log_that_is_a_link_is_not_read()
    {
        Make("secret", "root:x\n");
        Make("pod/main/0.log", "2026-01-01T00:00:00.1Z stdout F one\n");
        Directory.CreateSymbolicLink(Path.Combine(_folder, "pod/other"), Path.Combine(_folder, "pod/main"));
        Link("pod/main/1.log", "../../secret");
        using (var good = ContainerFile.OpenRead(Path.Combine(_folder, "pod/main/0.log"))) Assert.NotEqual(0, good.Length);
        Assert.Throws<IOException>(() => ContainerFile.OpenRead(Path.Combine(_folder, "pod/main/1.log")).Dispose());
        Assert.Throws<IOException>(() => ContainerFile.OpenRead(Path.Combine(_folder, "pod/other/0.log")).Dispose());
    }

    [Fact]
    public void The_annotations_of_a_checkpoint_cannot_name_the_termination_message()
    {
        Make("node/keys/ca.key", "secret");
        var file = new Dictionary<string, string> { [RuntimeLabels.TerminationMessageFile] = Path.Combine(_folder, "node/keys/ca.key") };
        Assert.Equal("", TerminationMessage.Read(new Cri.ContainerStatus { Annotations = { file } }));
        Assert.Equal("secret", TerminationMessage.Read(new Cri.ContainerStatus { Labels = { file } }));
    }

    [Fact]
    public void The_end_of_a_long_termination_message_is_kept()
    {
        Make("message", new string('a', 5000) + "the reason");
        var status = new Cri.ContainerStatus { Labels = { [RuntimeLabels.TerminationMessageFile] = Path.Combine(_folder, "message") } };
        Assert.Equal(new string('a', 4086) + "the reason", TerminationMessage.Read(status));
    }

    [Fact]
    public void The_end_of_an_endless_log_is_the_message_of_a_failed_container()
    {
        Make("pod/main/0.log",
            new StringBuilder().Insert(0, "2026-01-01T00:00:00.1Z stdout F noise\n", 100_000)
                .Append("2026-01-01T00:00:00.1Z stderr F died of it\n")
                .ToString());
        var status = new Cri.ContainerStatus
        {
            ExitCode = 1,
            LogPath = Path.Combine(_folder, "pod/main/0.log"),
            Labels = { [RuntimeLabels.TerminationMessageFile] = "/dev/zero" },
            Annotations = { [RuntimeLabels.TerminationMessagePolicy] = "FallbackToLogsOnError" },
        };
        Assert.EndsWith("noise\ndied of it\n", TerminationMessage.Read(status), StringComparison.Ordinal);
    }

    [Fact]
    public void Partial_lines_of_the_log_are_joined_and_follow_the_message_of_the_runtime()
    {
        const string prefix = "2026-01-01T00:00:00.1Z stdout";
        Make("pod/main/0.log", $"{prefix} P {new string('x', 16384)}\n{prefix} F END\n{prefix} P last\n");
        var status = new Cri.ContainerStatus
        {
            ExitCode = 1,
            Message = "failed",
            LogPath = Path.Combine(_folder, "pod/main/0.log"),
            Annotations = { [RuntimeLabels.TerminationMessagePolicy] = "FallbackToLogsOnError" },
        };
        Assert.Equal($"failed: {new string('x', 2040)}END\nlast", TerminationMessage.Read(status));
    }

    [Fact]
    public void Content_that_cannot_be_written_leaves_nothing_behind()
    {
        var files = new Dictionary<string, VolumeFile> { ["a"] = VolumeFile.Text("1", 420), ["a/b"] = VolumeFile.Text("2", 420) };
        for (var i = 0; i < 3; i++) Assert.ThrowsAny<Exception>(() => new AtomicWriter(TimeProvider.System).Write(_folder, files, null));
        Assert.Empty(Directory.GetFileSystemEntries(_folder));
    }

    [Fact]
    public void A_lease_on_a_file_holds_nobody_up()
    {
        const int SetSignal = 10, SetLease = 1024, WriteLease = 1, IgnoredSignal = 23;
        var files = new Dictionary<string, VolumeFile> { ["a"] = VolumeFile.Text("1", 420) };
        var writer = new AtomicWriter(TimeProvider.System);
        writer.Write(_folder, files, null);
        using var held = File.OpenHandle(Path.Combine(_folder, "a"));
        Assert.Equal((0, 0), (Control(held, SetSignal, IgnoredSignal), Control(held, SetLease, WriteLease)));
        Assert.Throws<IOException>(() => Read("a"));
        writer.Write(_folder, files, null);
        Assert.Equal("1", Read("a")); // a file that cannot be compared is written again

        [DllImport("libc", EntryPoint = "fcntl")]
        static extern int Control(SafeHandle file, int command, int argument);
    }

    [Theory]
    [InlineData("..")]
    [InlineData("a/../../b")]
    [InlineData("")]
    public void A_name_that_is_a_path_names_no_folder(string name) =>
        Assert.Throws<IOException>(() => new KubeletPaths(_folder, _folder).Volume("uid", "kubernetes.io/empty-dir", name));

    private string Read(string path)
    {
        using var root = Inode.At(_folder);
        using var found = InnerPath.Open(root, path);
        using var reader = new StreamReader(found.OpenRead());
        return reader.ReadToEnd();
    }

    private void Make(string path, string text)
    {
        var file = Path.Combine(_folder, path);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
    }

    private void Link(string path, string target) => File.CreateSymbolicLink(Path.Combine(_folder, path), target);

    private static void Shell(string script)
    {
        using var shell = System.Diagnostics.Process.Start("/bin/sh", ["-c", script]);
        shell.WaitForExit();
    }
}
