using System.Text;
using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Policies;
using MiniKube.ControlPlane.ApiServer.CustomResources.Conversion;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;

namespace MiniKube.ApiServer.Tests.CustomResources;

public sealed partial class WebhookConversionTests
{
    [Theory]
    [InlineData("keep", false, "converted")]
    [InlineData("keep", true, "converted")]
    [InlineData("!keep", false, "served")]
    [InlineData("!keep", true, "served")]
    public async Task Labels_are_selected_after_the_conversion(string selector, bool isWatch, string expected)
    {
        LabelOnConversion();
        var filter = new ObjectFilter(_v2, "", Selector.Parse(selector), FieldSelector.Everything, isWatch);
        StoredObject[] stored =
            [Stored("converted", "example.com/v1", "\"hostPort\":\"x:1\""), Stored("served", "example.com/v2", "\"host\":\"x\"")];
        var served = await _v2.ToServedAsync([.. stored.Where(filter.Matches)], default);
        Assert.True(filter.NeedsConversion);
        Assert.Equal(expected, Assert.Single(served, filter.MatchesConverted).Name);
    }

    [Fact]
    public void A_label_selector_does_not_make_a_request_convert_what_it_wants_as_stored() => Assert.False(
        new ObjectFilter(_v2, "", Selector.Parse("keep"), FieldSelector.Everything, skipsConversion: true).NeedsConversion);

    [Fact]
    public async Task Parameters_are_selected_after_the_conversion()
    {
        LabelOnConversion();
        AddParameter("a", "{}");
        Assert.Single(await ParametersAsync(ignoresErrors: false));
    }

    [Theory]
    [InlineData("{}", false)]
    [InlineData("""{"keep":"yes"}""", true)]
    public async Task An_object_that_cannot_be_converted_does_not_hide_the_other_parameters(string labels, bool wereUsedBefore)
    {
        _convert = (obj, version) =>
            (string?)obj["metadata"]!["name"] == "bad" ? throw new InvalidOperationException("cannot") : Convert(obj, version);
        AddParameter("a", """{"keep":"yes"}""");
        if (wereUsedBefore) await ParametersAsync(ignoresErrors: true);
        AddParameter("bad", labels);
        Assert.Equal("x", (string?)Assert.Single(await ParametersAsync(ignoresErrors: true))!["host"]);
        await Assert.ThrowsAsync<StatusException>(() => ParametersAsync(ignoresErrors: false));
    }

    private void AddParameter(string name, string labels) => _objects.With(_v2, $$"""
        {"apiVersion":"example.com/v1","kind":"Peer","hostPort":"x:1",
         "metadata":{"name":"{{name}}","namespace":"default","labels":{{labels}} } }
        """);

    private async Task<IEnumerable<JsonObject?>> ParametersAsync(bool ignoresErrors)
    {
        var selector = new LabelSelector { MatchLabels = new Dictionary<string, string> { ["keep"] = "yes" } };
        return await new PolicyParams(_objects, new ServedResources(null!, [_v1, _v2])).FindAsync(
            new ParamKind { ApiVersion = "example.com/v2", Kind = "Peer" }, new ParamRef { Selector = selector },
            new AdmissionAttributes { Context = Context(_v1), Operation = AdmissionOperation.Create }, ignoresErrors, default);
    }

    [Fact]
    public void Converted_objects_are_not_parsed_one_by_one_before_they_are_counted()
    {
        byte[] answer = Encoding.UTF8.GetBytes($$"""
            {"response":{"result":{"status":"Success"},"convertedObjects":[{{string.Join(',', new int[500_000])}}]} }
            """);
        long before = GC.GetAllocatedBytesForCurrentThread();
        _ = ConversionReviews.Read(answer, "v1beta1", "");
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 35L * answer.Length);
    }

    [Fact]
    public async Task What_the_stored_version_lacks_is_not_stored()
    {
        var document = Requests.Json("""{"apiVersion":"example.com/v2","kind":"Peer","metadata":{"name":"a"},"host":"x","port":"1"}""");
        Assert.Equal(["apiVersion", "kind", "metadata", "hostPort"], (await StoreAsync(_v2, document)).Select(m => m.Key));
    }

    private void LabelOnConversion() => _convert = (obj, version) =>
    {
        var converted = Convert(obj, version);
        converted["metadata"]!["labels"] = new JsonObject { ["keep"] = "yes" };
        return converted;
    };
}
