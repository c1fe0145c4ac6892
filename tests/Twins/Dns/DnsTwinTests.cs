using MiniKube.Twins.Tests.Common;

namespace MiniKube.Twins.Tests.Dns;

public sealed class DnsTwinTests
{
    [Fact]
    public async Task Every_response_is_that_of_CoreDNS_or_is_listed()
    {
        var all = await DnsReplay.CompareAsync(TwinFiles.Read<DnsRecording>(DnsRecording.Path));
        Assert.Equal(DnsInputs.Corefiles.Sum(corefile => corefile.Questions.Count), all.Count);
        var wrong = all.FindAll(comparison => !comparison.IsAccepted);
        Assert.True(wrong.Count == 0, $"{wrong.Count} of {all.Count} responses differ:\n{string.Join('\n', wrong.Take(10))}");
    }
}
