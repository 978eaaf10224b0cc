/**
 * What all commands share. A {@link io.apexkv.console.command.UserMistake} is an error that the
 * user can correct: it is printed as one paragraph, without a stack trace. {@link
 * io.apexkv.console.command.ExitCodes} are the numbers that scripts may rely on.
 */
package io.apexkv.console.command;
