using System.Formats.Tar;
using System.IO.Pipelines;
using System.Text;
using MiniKube.Machinery.Limits;
using MiniKube.Node.Kubelet.Protections.VerifiedPulls;

namespace MiniKube.Kubelet.Tests.Protections.VerifiedPulls;

public sealed class LayerCheckTests
{
    private static readonly byte[] Sparse = Header('S', 0);

    [Theory]
    [InlineData(TarEntryFormat.Pax)]
    [InlineData(TarEntryFormat.Gnu)]
    public void The_content_of_a_file_is_not_taken_for_a_header(TarEntryFormat format)
    {
        using var archive = new MemoryStream();
        using var writer = new TarWriter(archive, format);
        var entry = new GnuTarEntry(TarEntryType.RegularFile, new string('n', 300)) { DataStream = new MemoryStream([.. Sparse, 1]) };
        writer.WriteEntry(format == TarEntryFormat.Pax ? new PaxTarEntry(entry) : entry);
        var check = new LayerCheck();

        check.Add(archive.ToArray());

        Assert.Throws<InvalidDataException>(() => check.Add(Sparse));
    }

    [Fact]
    public void A_file_in_the_oldest_format_is_accepted() => new LayerCheck().Add([.. Header('\0', 512, "a"), .. Sparse]);

    [Fact]
    public Task A_download_releases_its_thread_even_if_data_is_available() => Task.Factory.StartNew(async () =>
    {
        using var body = new MemoryStream(Sparse);
        await using var layer = new LayerBody(body, body.Length, new DownloadTurn(new(DownloadTurn.Threads), "a"));
        var opening = LayerDownload.DecompressAsync(layer, default);
        Assert.False(opening.IsCompleted);
        await using var archive = await opening;
    }, default, TaskCreationOptions.None, new ConcurrentExclusiveSchedulerPair().ExclusiveScheduler).Unwrap();

    [Fact]
    public async Task A_download_holds_the_turn_of_its_namespace_except_while_it_waits_for_the_registry()
    {
        var (turns, registry, buffer) = (new KeyedConcurrency(DownloadTurn.Threads, perKey: 1), new Pipe(), new byte[1]);
        await using (var layer = new LayerBody(registry.Reader.AsStream(), 2, new DownloadTurn(turns, "a")))
        {
            await registry.Writer.WriteAsync(buffer);
            await layer.ReadExactlyAsync(buffer);
            var other = turns.EnterAsync("a", default);
            Assert.False(other.IsCompleted);

            var reading = layer.ReadExactlyAsync(buffer).AsTask();
            (await other.WaitAsync(TimeSpan.FromMinutes(1))).Dispose();
            await registry.Writer.WriteAsync(buffer);
            await reading;
        }
        Assert.True(turns.EnterAsync("a", default).IsCompleted);
    }

    [Fact]
    public void The_text_from_which_a_snapshot_gets_its_name_is_not_a_layer() =>
        Refuses("not a tar archive", Encoding.ASCII.GetBytes($"{Digests.Of("a")} {Digests.Of("b")}"));

    [Fact]
    public void A_header_cannot_hide_in_a_body_that_Go_does_not_skip()
    {
        Refuses("SparseFile", [.. Header('5', 512), .. Sparse]);
        Refuses("a file or a folder", [.. Header('\0', 512), .. Sparse]);
        Refuses("SparseFile", [.. Records("10 size=0\n"), .. Header('0', 512), .. Sparse]);
        Refuses("SparseFile", [.. Records("12 size=512\n"), .. Header('g', 0), .. Header('0', 0), .. Sparse]);
        Refuses("sparse files", [.. Records("22 GNU.sparse.major=1\n"), .. Header('0', 0)]);
    }

    [Fact]
    public void The_number_of_files_and_the_headers_of_folders_are_limited()
    {
        Refuses("more than", Header('0', 0), times: LayerCheck.MaxEntries + 1);
        Refuses("too large", [.. Records(string.Concat(Enumerable.Repeat("6 a=b\n", 10_000))), .. Header('5', 0)], times: 200);
        Refuses("exceeds", Header('x', 1 << 20));
        Refuses("more than", Header('g', 0), times: 10);
        var folders = string.Concat(Enumerable.Repeat("/d", 49));
        Refuses("more than", [.. Header('0', 0, "a" + folders), .. Header('0', 0, "b" + folders)], times: (LayerCheck.MaxEntries / 100) + 1);
    }

    [Theory]
    [InlineData(TarEntryFormat.Pax)]
    [InlineData(TarEntryFormat.Gnu)]
    [InlineData(TarEntryFormat.Ustar)]
    public void A_path_cannot_be_very_deep_or_lead_through_a_link(TarEntryFormat format)
    {
        var link = new string('l', 99);
        new LayerCheck().Add(Archive($"usr/{link}/file"));
        Refuses("a link", Archive($"./{link}//file"));
        Refuses("leads through", Archive($"usr/../{link}/file"));
        Refuses("components", Archive(string.Join('/', Enumerable.Repeat('d', LayerPaths.MaxDepth + 1))));

        byte[] Archive(string path)
        {
            using var archive = new MemoryStream();
            using var writer = new TarWriter(archive);
            writer.WriteEntry(new UstarTarEntry(TarEntryType.SymbolicLink, link) { LinkName = "target" });
            var file = new UstarTarEntry(TarEntryType.RegularFile, path);
            writer.WriteEntry(
                format switch { TarEntryFormat.Pax => new PaxTarEntry(file), TarEntryFormat.Gnu => new GnuTarEntry(file), _ => file });
            return archive.ToArray();
        }
    }

    private static void Refuses(string reason, byte[] entries, int times = 1)
    {
        var check = new LayerCheck();
        var error = Assert.Throws<InvalidDataException>(() =>
        {
            for (var i = 0; i < times; i++) check.Add(entries);
        });
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private static byte[] Records(string text) =>
        [.. Header('x', text.Length), .. Encoding.ASCII.GetBytes(text), .. new byte[-text.Length & 511]];

    private static byte[] Header(char type, int size, string name = "")
    {
        var header = new byte[512];
        Encoding.ASCII.GetBytes(Convert.ToString(size, 8), header.AsSpan(124));
        Encoding.ASCII.GetBytes(name, header);
        header[156] = (byte)type;
        return header;
    }
}
