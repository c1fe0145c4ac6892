using System.Formats.Tar;
using MiniKube.Cli.Mk;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Mk.Tests.Rehearsing;

public sealed class DumpArchiveTests : DumpSamples
{
    private static readonly byte[] Dump = Bytes(Node + Pod("p") + Secret);

    /// <summary>xz and bzip2 are tried where they are installed.</summary>
    public static TheoryData<string> Formats =>
    [
        "gz", "zst", "tar", "zip", "tar.gz", "gz.tar.gz", "zip.tar", "tar.zst",
        .. ((string[])["xz", "bzip2"]).Where(program => Programs.Find(program) is not null).Select(program => $"tar.{program}"),
    ];

    [Fact]
    public void A_file_of_pzstd_has_a_skippable_frame_before_each_part()
    {
        byte[] skippable = [0x50, 0x2A, 0x4D, 0x18, 4, 0, 0, 0, 0, 0, 0, 0];
        var file = Write("dump/all.zst", [.. skippable, .. Pack("zst", Dump), .. skippable, .. Pack("zst", Bytes(Pod("q")))]);

        Assert.Equal(["shop/p", "shop/q"], Read(Path.GetDirectoryName(file)!).Placements.Keys);
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void A_format_is_recognized_by_its_content_and_no_secret_is_kept(string formats)
    {
        var copy = Read(Write("dump", Pack(formats, Dump)));

        Assert.Equal(["shop/p"], copy.Placements.Keys);
        Assert.DoesNotMatch("hunter2|Secret", copy.Text());
        Assert.Contains("Skipped, because a rehearsal does not need them: 1 object of other kinds.", copy.Notes());
    }

    [Theory]
    [MemberData(nameof(Formats))]
    public void A_file_that_is_cut_off_anywhere_is_refused(string formats)
    {
        var whole = Pack(formats, Dump);

        // A tar file ends with two blocks of zeros, of which the second says nothing.
        var needed = formats.EndsWith("tar", StringComparison.Ordinal) ? whole.Length - 512 : whole.Length;
        for (var length = needed - 1; length > 0; length -= needed > 1000 ? 73 : 7)
            Assert.Throws<CommandException>(() => Read(Write("dump", whole[..length])));
    }

    [Fact]
    public void The_error_names_the_archive_and_not_the_file_in_which_it_ends()
    {
        var whole = Gzip(Tar(("a.json", Bytes(string.Concat(Enumerable.Range(0, 5000).Select(n => Pod($"p{n}")))))));

        AssertRefused(Write("dump", whole[..(whole.Length / 2)]), "/dump is cut off or damaged");
    }

    [Fact]
    public void A_gzip_file_is_checked_to_its_last_byte()
    {
        var whole = Gzip(Dump);

        Assert.Single(Read(Write("dump", [.. whole, .. new byte[10_000]])).Placements);
        for (var missing = 1; missing <= 12; missing++) AssertRefused(Write("dump", whole[..^missing]), "is cut off or damaged");
    }

    [Fact]
    public void A_tar_file_that_is_cut_off_between_two_files_is_refused() =>
        AssertRefused(Write("dump", Tar(("a.json", Dump), ("b.json", Dump))[..1024]), "is cut off or damaged");

    [Fact]
    public void Appended_gzip_files_are_read_and_appended_tar_files_are_refused()
    {
        Assert.Single(Read(Write("dump", [.. Gzip(Bytes(Node)), .. Gzip(Bytes(Pod("p")))])).Placements);
        AssertRefused(Write("dump", [.. Tar(("a.json", Dump)), .. Tar(("b.json", Dump))]), "data follows the end of the archive");
    }

    [Fact]
    public void A_link_in_an_archive_is_not_followed()
    {
        var packed = new MemoryStream();
        using (var tar = new TarWriter(packed))
        {
            tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, "../all.json") { DataStream = new MemoryStream(Dump) });
            tar.WriteEntry(new PaxTarEntry(TarEntryType.SymbolicLink, "pods.json") { LinkName = Write("outside.json", Pod("outside")) });
        }

        var copy = Read(Write("dump", packed.ToArray()));

        Assert.Equal(["shop/p"], copy.Placements.Keys);
        Assert.Contains(copy.Notes(), note => note.EndsWith("dump/pods.json.", StringComparison.Ordinal));
    }

    [Fact]
    public void A_file_that_unpacks_past_the_limit_is_refused()
    {
        var mebibyte = Gzip(Bytes(new string(' ', 1 << 20)));
        var bomb = Enumerable.Repeat(mebibyte, 2000).SelectMany(member => member).ToArray();

        AssertRefused(Write("dump.json.gz", bomb), "(MiniKube's limit rehearsal-file-in-archive: 512 MiB)");
    }

    [Fact]
    public void A_log_that_is_larger_than_the_limit_is_refused_before_it_is_unpacked()
    {
        var header = Tar(("big.log", [1]))[..512];
        Bytes("777777777777").CopyTo(header, 124);
        header.AsSpan(148, 8).Fill((byte)' ');
        Bytes(Convert.ToString(header.Sum(value => value), 8).PadLeft(6, '0') + '\0').CopyTo(header, 148);

        AssertRefused(Write("dump", Gzip(header)), "(MiniKube's limit rehearsal-archive: 8 GiB)");
    }

    [Fact]
    public void Endless_nesting_is_refused() =>
        AssertRefused(Write("dump", Pack("gz.gz.gz.gz.gz.gz.gz", Dump)), "packed more than 6 times");
}
