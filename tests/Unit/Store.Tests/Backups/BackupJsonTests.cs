using System.Text.Json;
using MiniKube.ControlPlane.Store.Backups;

namespace MiniKube.Store.Tests.Backups;

public sealed class BackupJsonTests
{
    [Fact]
    public void A_record_keeps_its_text()
    {
        var text = """
            {"File":"a.db","TakenAt":"2026-01-02T03:04:05+00:00","ClusterId":18446744073709551615,"MemberId":2,"Revision":3,"Keys":4,
            "Versions":5,"Leases":6,"KeysHash":7,"Size":8,"Sha256":"ab","ProvenAt":null,"Failure":null,"UploadedTo":"s3://b",
            "UploadFailure":null}
            """.ReplaceLineEndings("");
        Assert.Equal(text, JsonSerializer.Serialize(Read(text), BackupJson.Default.BackupRecord));
    }

    [Fact]
    public void Absent_members_keep_their_defaults() => Assert.Equal(
        new BackupRecord { File = "a.db", TakenAt = DateTimeOffset.UnixEpoch },
        Read("""{"File":"a.db","TakenAt":"1970-01-01T00:00:00Z"}"""));

    [Fact]
    public void The_time_is_required() => Assert.Throws<JsonException>(() => Read("""{"File":"a.db"}"""));

    private static BackupRecord Read(string text) => JsonSerializer.Deserialize(text, BackupJson.Default.BackupRecord)!;
}
