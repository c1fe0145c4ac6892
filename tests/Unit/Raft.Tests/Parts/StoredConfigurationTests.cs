namespace MiniKube.Raft.Tests.Parts;

public sealed class StoredConfigurationTests
{
    private static readonly ConfState Members = new() { Voters = [127, 128, 16384] };

    [Fact]
    public void Ids_at_the_boundaries_of_a_varint_and_a_cleared_flag_are_read_back() =>
        Assert.Equal(Members, ConfStateCodec.Decode(ConfStateCodec.Encode(Members)));

    [Fact]
    public void A_truncated_configuration_is_refused()
    {
        byte[] bytes = ConfStateCodec.Encode(Members);
        for (int cut = 0; cut < bytes.Length; cut++) Assert.Throws<FormatException>(() => ConfStateCodec.Decode(bytes.AsSpan(0, cut)));
    }
}
