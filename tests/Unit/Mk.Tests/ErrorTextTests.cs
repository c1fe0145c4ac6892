using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Mk.Tests;

public sealed class ErrorTextTests
{
    [Fact]
    public void An_invalid_patch_has_no_kind_and_no_name() => Assert.Equal("The request is invalid: patch: Invalid value: \"\": no",
        ErrorText.Of(ApiErrors.Invalid(new("", ""), "", [FieldError.Invalid(FieldPath.Of("patch"), "", "no")])));
}
