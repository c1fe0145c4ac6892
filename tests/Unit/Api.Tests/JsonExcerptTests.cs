using System.Buffers;
using System.Text;
using MiniKube.Machinery.Api;

namespace MiniKube.Api.Tests;

public sealed class JsonExcerptTests
{
    [Theory]
    [InlineData("""{"a":1,"b":{"c":[1,{"x":"}"}],"d":2},"e":3}""", """{"a":1,"b":{"c":[1,{"x":"}"}]}}""")]
    [InlineData("""{"b":[{"d":1,"c":2},{"d":3},null]}""", """{"b":[{"c":2},{},null]}""")]
    [InlineData("""{ "x" : "\"" , "\u0061" : true , "b" : [ ] }""", """{"\u0061":true,"b":[]}""")]
    [InlineData("""{"b":"not an object"}""", """{"b":"not an object"}""")]
    [InlineData("""{"x":{"a":1}}""", "{}")]
    public void Only_the_chosen_members_are_written(string json, string expected)
    {
        var output = new ArrayBufferWriter<byte>();

        new JsonExcerpt("a", "b.c").Write(Encoding.UTF8.GetBytes(json), output);

        Assert.Equal(expected, Encoding.UTF8.GetString(output.WrittenSpan));
    }

    [Theory]
    [InlineData("""{"x":{"a":1},"a":{"b":["]"]},"c":2}""", """{"b":["]"]}""")]
    [InlineData("""{"x":"a"}""", "")]
    public void A_member_is_found_only_at_the_top(string json, string expected) =>
        Assert.Equal(expected, Encoding.UTF8.GetString(JsonExcerpt.Member(Encoding.UTF8.GetBytes(json), "a"u8)));
}
