using System.Text.Json.Nodes;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Store;

/// <summary>
/// Real members and commands with one prefix of a bucket, behind a link that delays and splits replies. They run as processes, because
/// the way in which a process continues after a socket operation is a setting of that process, which its children inherit.
/// </summary>
public sealed class SharedBucketTests : IAsyncLifetime
{
    private const string Url = "s3://bucket/lab";

    private readonly TemporaryFolder _folder = new();
    private FakeS3 _s3 = null!;
    private SlowLink _link = null!;

    private string Config => $"--backup-s3-config={_folder["s3.json"]}";

    public async ValueTask InitializeAsync()
    {
        _s3 = await FakeS3.StartAsync();
        _s3.XmlDelay = TimeSpan.FromMilliseconds(300);
        _link = SlowLink.To(new Uri(_s3.Endpoint), TimeSpan.FromMilliseconds(20));
        Directory.CreateDirectory(_folder["downloads"]);
        var settings = $$"""{"endpoint": "http://127.0.0.1:{{_link.Port}}", "accessKeyId": "{{FakeS3.KeyId}}", "secretAccessKey": "s"}""";
        await File.WriteAllTextAsync(_folder["s3.json"], settings, CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await _link.DisposeAsync();
        await _s3.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_listing_and_a_refusal_may_arrive_in_pieces()
    {
        var check = await RunAsync("check-bucket", $"--backup-s3-url={Url}", Config);
        var refusal = await RunAsync("check-bucket", "--backup-s3-url=s3://missing", Config);

        Assert.Contains("backups: 0", check.Require(), StringComparison.Ordinal);
        Assert.Contains("NoSuchBucket", refusal.Error, StringComparison.Ordinal);
        Assert.True(_link.SplitReplies > 0);
    }

    [Fact]
    public async Task A_member_uploads_and_lists_the_bucket_for_its_retention()
    {
        await using var member = new OurMember(_folder["data"]);

        await member.StartAsync($"--backup-dir={_folder["backups"]}", "--backup-interval=20s", "--backup-drill=false",
            $"--backup-s3-url={Url}", Config);
        await member.Process.WaitUntilAsync(() => Task.FromResult(member.Process.Output.Contains($" to {Url}", StringComparison.Ordinal)));

        Assert.Contains($"uploaded to {Url}", member.Process.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_restored_cluster_shares_the_prefix_with_the_old_one_and_the_next_restore_asks()
    {
        await using var old = new OurMember(_folder["old"]);
        await BackUpAsync(old);
        var ofOld = _s3.Objects.Keys.Where(key => Path.GetExtension(key) == ".db").ToList();

        await using var restored = new OurMember(_folder["restored"]);
        (await RunAsync(["snapshot", "restore", FileOf(await FetchAsync(Url)), .. restored.Identity])).Require();
        var restoredId = await BackUpAsync(restored);
        Assert.All(ofOld, key => Assert.Contains(key, _s3.Objects.Keys));
        Assert.EndsWith($"-{restoredId:x}.db", FileOf(await FetchAsync(Url)), StringComparison.Ordinal);

        var oldId = await BackUpAsync(old);
        var question = await FetchAsync(Url);
        Assert.Equal(3, question.ExitCode);
        Assert.Contains($"1. cluster {oldId:x} (127.0.0.1), last", question.Error, StringComparison.Ordinal);
        Assert.Contains($"2. cluster {restoredId:x} (127.0.0.1), restored from {oldId:x}", question.Error, StringComparison.Ordinal);
        Assert.EndsWith($"-{restoredId:x}.db", FileOf(await FetchAsync(question.Output.Split('\n')[1])), StringComparison.Ordinal);

        await AssertNamesAsync(old, restoredId);
        await AssertNamesAsync(restored, oldId);
    }

    [Fact]
    public async Task A_new_cluster_at_the_same_address_is_another_cluster()
    {
        await using var member = new OurMember(_folder["data"]);
        var first = await BackUpAsync(member);
        Directory.Delete(member.DataFolder, recursive: true);

        await BackUpAsync(member);

        Assert.Contains(_s3.Objects.Keys, key => key.EndsWith($"-{first:x}.db", StringComparison.Ordinal));
        Assert.NotEmpty(Directory.GetFiles($"{member.DataFolder}-backups", $"*-{first:x}.db"));
        Assert.Equal(3, (await FetchAsync(Url)).ExitCode);
    }

    private static Task<ToolResult> RunAsync(params string[] arguments) =>
        Tool.RunAsync(OurMember.Binary, arguments, cancellationToken: CancellationToken.None);

    private static string FileOf(ToolResult fetch) => (string)JsonNode.Parse(fetch.Require())!["File"]!;

    private Task<ToolResult> FetchAsync(string source) => RunAsync("fetch", source, $"--backup-dir={_folder["downloads"]}", Config);

    private async Task AssertNamesAsync(OurMember member, ulong otherId)
    {
        var result = await RunAsync("other-clusters", $"--data-dir={member.DataFolder}", $"--backup-s3-url={Url}", Config);
        var other = Assert.Single(JsonNode.Parse(result.Require())!.AsArray())!;
        Assert.Equal($"cluster {otherId:x} (127.0.0.1)", (string?)other["Name"]);
    }

    /// <summary>Runs a member until it has taken a backup, and uploads that. The folder and the bucket keep one backup.</summary>
    /// <returns>The ID of its cluster.</returns>
    private async Task<ulong> BackUpAsync(OurMember member)
    {
        string[] folder = [$"--backup-dir={member.DataFolder}-backups", "--backup-retention=1"];
        await member.StartAsync([.. folder, "--backup-interval=1s", "--backup-drill=false"]);
        var cluster = (await member.GetAsync("a")).Header.ClusterId;
        await member.Process.WaitUntilAsync(() => Task.FromResult(member.Process.Output.Contains(" taken: ", StringComparison.Ordinal)));
        await member.KillAsync();
        (await RunAsync(["upload", .. folder, $"--backup-s3-url={Url}", Config])).Require();
        return cluster;
    }
}
