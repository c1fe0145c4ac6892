using System.Net;
using System.Text.Json;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ControlPlane.Store;
using MiniKube.ControlPlane.Store.Backups;
using MiniKube.ControlPlane.Store.Backups.S3;
using MiniKube.ControlPlane.Store.Composition;
using MiniKube.ControlPlane.Store.Leases;
using MiniKube.ControlPlane.Store.Mvcc;
using MiniKube.ControlPlane.Store.Operations;
using MiniKube.ControlPlane.Store.State;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Store.Tests.Backups;

/// <summary>Hourly backups, of which two are kept, with copies in a bucket. Members have folders of their own.</summary>
public sealed class BucketTests : IAsyncLifetime
{
    private const string Url = "s3://bucket/a/b";

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-bucket-").FullName;
    private readonly FakeTimeProvider _time = new();
    private readonly MetricRegistry _metrics = new();
    private readonly StoreStateMachine _state;
    private FakeS3 _s3 = null!;
    private bool _proves = true;

    public BucketTests() => _state = new StoreStateMachine(new MemoryValueTier(), listener: null, new LeaseClock(_time));

    private string Config => Path.Combine(_folder, "s3.json");

    private string Keys => Path.Combine(_folder, "keys");

    private IEnumerable<string> Uploaded => _s3.Objects.Keys.Where(k => Path.GetExtension(k) == ".db").Order(StringComparer.Ordinal);

    public async ValueTask InitializeAsync()
    {
        _s3 = await FakeS3.StartAsync();
        _s3.ModifiedAt = _time.GetUtcNow();
        Configure(_s3);
        await File.WriteAllTextAsync(Keys, "sealed");
    }

    public async ValueTask DisposeAsync()
    {
        await _s3.DisposeAsync();
        _state.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Fact]
    public async Task A_leader_on_another_machine_goes_on_and_retention_covers_the_backups_of_both()
    {
        string[] others = ["a/b/on-demand.db", "a/b/c/store-19990101T000000Z-r1.db", "a/bc/store-19990101T000000Z-r1.db"];
        foreach (var key in others) _s3.Objects[key] = [];
        await RunAsync(Member("one"), hours: 2);
        await RunAsync(Member("two"), hours: 1);

        string[] suffixes = ["", ".json", ".attachment"];
        var kept = suffixes.SelectMany(suffix => new[] { $"a/b/{At(1)}{suffix}", $"a/b/{At(2)}{suffix}" });
        Assert.Equal(kept.Concat(others).Order(StringComparer.Ordinal), _s3.Objects.Keys.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Retention_leaves_what_is_not_proven_to_be_its_own()
    {
        const string Start = "a/b/store-19990101T000000Z";
        string[] others = [$"{Start}-r1.db", $"{Start}-r2.db.json", $"{Start}-r3-c2.db", $"{Start}-r4-c2.db.attachment", $"{Start}-r5.db"];
        foreach (var key in others) _s3.Objects[key] = [];
        _s3.Objects[$"{Start}-r5.db.json"] = """{"File":"a.db","TakenAt":"1999-01-01T00:00:00Z","ClusterId":194}"""u8.ToArray();
        _time.Advance(48 * Hour);

        await RunAsync(Member("one"), hours: 3);

        Assert.All(others, key => Assert.Contains(key, _s3.Objects.Keys));
        Assert.Equal(2, Uploaded.Except(others).Count());
    }

    [Fact]
    public async Task A_failed_upload_is_recorded_counted_and_repeated_after_a_minute()
    {
        _s3.Refuses = key => Path.GetExtension(key) == ".db";
        var member = Member("one", _metrics);
        await member.CheckAsync(default);
        Assert.Equal($"cannot write {Url}/{At(0)}: AccessDenied: refused", Assert.Single(Folder("one").List()).UploadFailure);
        Assert.Contains("\nmk_store_backup_upload_failures_total 1\n", _metrics.Render(), StringComparison.Ordinal);

        _s3.Refuses = _ => false;
        await member.CheckAsync(default);
        Assert.Empty(Uploaded);
        _time.Advance(TimeSpan.FromMinutes(1));
        await member.CheckAsync(default);
        Assert.Equal([$"a/b/{At(0)}"], Uploaded);
        Assert.True(Assert.Single(Folder("one").List()) is { UploadFailure: null, UploadedTo: Url });
    }

    [Fact]
    public async Task Local_backups_go_on_without_the_bucket_and_what_failed_uploads_leave_is_deleted_later()
    {
        _s3.Refuses = key => Path.GetExtension(key) == ".db";
        var member = Member("one");
        await RunAsync(member, hours: 3);
        Assert.Equal([At(2), At(1)], Folder("one").List().Select(b => b.File));
        Assert.Equal(6, Directory.GetFiles(Path.Combine(_folder, "one")).Length);

        _s3.Refuses = _ => false;
        _time.Advance(24 * Hour);
        await member.CheckAsync(default);
        Assert.Equal(3, _s3.Objects.Count);
    }

    [Fact]
    public async Task The_newest_proven_backup_is_kept_and_fetched_with_its_attachment()
    {
        var member = Member("one");
        await RunAsync(member, hours: 1);
        _proves = false;
        await File.WriteAllTextAsync(Keys, "sealed again");
        await RunAsync(member, hours: 3);

        Assert.Equal([$"a/b/{At(0)}", $"a/b/{At(2)}", $"a/b/{At(3)}"], Uploaded);
        foreach (var source in new[] { Url, Path.Combine(_folder, "one") })
        {
            Assert.Equal("sealed", await File.ReadAllTextAsync((await FetchAsync(source)).File + ".attachment"));
            Assert.Equal("sealed again", await File.ReadAllTextAsync((await FetchAsync($"{source}/{At(3)}")).File + ".attachment"));
        }
    }

    [Fact]
    public async Task A_backup_is_uploaded_and_fetched_although_its_attachment_is_missing()
    {
        File.Delete(Keys);
        await Member("one", _metrics).CheckAsync(default);

        Assert.Contains("\nmk_store_backup_failures_total 1\n", _metrics.Render(), StringComparison.Ordinal);
        Assert.False(File.Exists((await FetchAsync(Url)).File + ".attachment"));
    }

    [Fact]
    public async Task A_fetch_says_what_is_wrong()
    {
        Assert.Equal($"there is no backup in {Url}", (await Assert.ThrowsAsync<InvalidOperationException>(() => FetchAsync(Url))).Message);
        await Member("one").CheckAsync(default);
        await FailsAsync<InvalidOperationException>($"{Url}/other.db", $"the newest is {At(0)}");
        await FailsAsync<FileNotFoundException>("s3://other/a", "NoSuchBucket");
        _s3.Objects[$"a/b/{At(0)}"][5000] ^= 1;
        await FailsAsync<InvalidDataException>(Url, "sha256");
        Configure(_s3, keyId: "other");
        await FailsAsync<IOException>(Url, "InvalidAccessKeyId");
        await File.WriteAllTextAsync(Config, $$"""{"secretAccessKey": *{{FakeS3.Secret}}}""");
        await FailsAsync<InvalidDataException>(Url, "expected a JSON or YAML object");
    }

    [Fact]
    public async Task A_server_is_verified_with_the_given_authority()
    {
        using var authority = CertificateAuthority.Create("s3");
        using var other = CertificateAuthority.Create("other");
        var (certificate, key) = (Path.Combine(_folder, "tls.crt"), Path.Combine(_folder, "tls.key"));
        authority.Issue(new CertificateSpec { CommonName = "s3", IpAddresses = [IPAddress.Loopback], Usage = CertificateUsage.Server })
            .Save(certificate, key);
        await using var server = await FakeS3.StartAsync(PemFiles.LoadCertificate(certificate, key));

        Configure(server, authority: other);
        await FailsAsync<IOException>(Url, "failed to verify certificate");
        Configure(server, authority: authority);
        await FailsAsync<InvalidOperationException>(Url, "there is no backup");
    }

    [Theory]
    [InlineData("s3://bucket", "f", "d", null)]
    [InlineData("s3://bucket/a.b/c/", "f", "d", null)]
    [InlineData("s3://bucket", "", "d", "must be set together")]
    [InlineData("", "f", "d", "must be set together")]
    [InlineData("s3://bucket", "f", "", "needs --backup-dir")]
    [InlineData("https://bucket/a", "f", "d", "must have the form")]
    [InlineData("s3://id:secret@bucket/a", "f", "d", "must have the form")]
    [InlineData("s3://bucket/a/../b", "f", "d", "must have the form")]
    [InlineData("s3://", "f", "d", "must have the form")]
    public void Flags_are_checked(string url, string config, string folder, string? error)
    {
        var found = new StoreOptions { BackupS3Url = url, BackupS3Config = config, BackupDir = folder }.Validate();
        if (error is null) Assert.Null(found);
        else Assert.Contains(error, found, StringComparison.Ordinal);
    }

    private string At(int hour) => BackupCatalog.NameFor(_time.Start + (hour * Hour), 1, 0xC1);

    private BackupCatalog Folder(string member) => new(Path.Combine(_folder, member));

    private BackupLoop Member(string name, MetricRegistry? metrics = null)
    {
        var (catalog, consensus) = (Folder(name), new LocalConsensus(_state));
        var options = new UploadOptions { BackupDir = catalog.PathOf(""), Retention = "2", Bucket = new() { Url = Url, Config = Config } };
        return new BackupLoop(consensus, new BackupTaker(consensus, _state, catalog, _time), catalog,
            new BackupSchedule(Hour, new BackupRetention(2, null)), DrillAsync, metrics ?? new MetricRegistry(), _time, NullLogger.Instance)
        {
            Attachment = Keys,
            Upload = new BackupUpload(Url, (file, token) => BucketCommands.UploadAsync(options with { Backup = file }, _time, token)),
        };

        async Task<BackupRecord> DrillAsync(string file, CancellationToken cancellationToken)
        {
            await catalog.PutAsync(catalog.Read(file) with { ProvenAt = _proves ? _time.GetUtcNow() : null }, cancellationToken);
            return catalog.Read(file);
        }
    }

    private async Task RunAsync(BackupLoop member, int hours)
    {
        for (var check = 0; check < hours * 2; check++)
        {
            await member.CheckAsync(default);
            _time.Advance(Hour / 2);
        }
    }

    private Task<BackupRecord> FetchAsync(string source) =>
        BucketCommands.FetchAsync(source, new FetchOptions { BackupDir = Folder("downloads").PathOf(""), Config = Config }, _time, default);

    private async Task FailsAsync<T>(string source, string words)
        where T : Exception
    {
        var error = await Assert.ThrowsAsync<T>(() => FetchAsync(source));
        Assert.Contains(words, error.Message, StringComparison.OrdinalIgnoreCase);
        Assert.DoesNotContain(FakeS3.Secret, error.ToString(), StringComparison.Ordinal);
    }

    private void Configure(FakeS3 server, string keyId = FakeS3.KeyId, CertificateAuthority? authority = null)
    {
        var file = Path.Combine(_folder, "ca.crt");
        authority?.Save(file, file + ".key");
        File.WriteAllText(Config, JsonSerializer.Serialize(new
        {
            endpoint = server.Endpoint,
            accessKeyId = keyId,
            secretAccessKey = FakeS3.Secret,
            certificateAuthority = authority is null ? null : File.ReadAllText(file),
        }));
    }
}
